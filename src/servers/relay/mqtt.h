/* mqtt.h - includes libmosquitto and the constants of MQTT, whatever its version. */
#pragma once

#include <mosquitto.h>
#if LIBMOSQUITTO_VERSION_NUMBER < 2001000 /* later versions include it, and deprecate this name */
#include <mqtt_protocol.h>
#endif
