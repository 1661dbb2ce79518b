/* connector.h - a child process that connects to the control server, which the sandbox forbids the
 * encoder. So a Laptop source keeps running while the server restarts. The child reads nothing. */
#pragma once

/* Call this before any thread exists. Returns a socket that delivers each new connection as a
 * descriptor, once the previous one has closed; -1 and errno on an error. */
int yk_connector_start(const char *node_id);
