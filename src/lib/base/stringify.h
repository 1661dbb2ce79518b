/* stringify.h - a macro's value as a string literal. */
#pragma once

#define YK_STRINGIFY_TOKENS(tokens) #tokens
#define YK_STRINGIFY(macro) YK_STRINGIFY_TOKENS(macro)
