/* log_level.h - the severity of a log message. */
#pragma once

enum yk_log_level { YK_LOG_ERROR = 1, YK_LOG_WARNING, YK_LOG_INFO, YK_LOG_DEBUG };
