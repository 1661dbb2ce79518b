/* cell.h - reads and writes the value of one spreadsheet cell. All texts are UTF-8. Functions that
 * return a problem return NULL, or cause and remedy to follow the cell's text in a message. */
#pragma once

#include <stdio.h>

#include "core/wire/types.h"

/* Returns a new copy on one line, with plain spaces, and without blanks or invisible characters at
 * its ends. */
char *yk_cell_clean(const char *text);

/* Reads a name; it is "" for an empty cell. Reverses what yk_cell_write adds. */
const char *yk_cell_read_name(char name[YK_NAME_BYTES_MAX + 1], const char *cell);
/* The same for a room, whose name cannot contain a tab. */
const char *yk_cell_read_room(char room[YK_NAME_BYTES_MAX + 1], const char *cell);
/* Reads a whole number in the forms that spreadsheets write: 7, 0007, 7.0, 7,00 or 1,001. False if
 * it is none, or ambiguous like 1.000. */
bool yk_cell_read_integer(int *value, const char *cell);

/* Makes a device's text a valid name, changing as little as possible; it may become "". */
void yk_cell_make_name(char name[YK_NAME_BYTES_MAX + 1], const char *text);
/* Writes a CSV field that no spreadsheet evaluates as a formula, and no terminal as a command. */
void yk_cell_write(FILE *out, const char *text);
