/* self_test.h - tests picture, sound and CEC without opening a window or switching a TV. */
#pragma once

/* Runs the steps, in the current section. */
void yk_report_self_test(void);
