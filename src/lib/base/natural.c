#include "base/natural.h"

#include <stdbool.h>
#include <string.h>

#define DIGITS "0123456789"

static bool is_digit(char character)
{
    return character >= '0' && character <= '9';
}

/* Compares the numbers that both texts begin with, and moves past them. */
static int compare_numbers(const char **a, const char **b)
{
    const char *left = *a + strspn(*a, "0"), *right = *b + strspn(*b, "0");
    size_t left_size = strspn(left, DIGITS), right_size = strspn(right, DIGITS);

    *a = left + left_size;
    *b = right + right_size;
    if (left_size != right_size) {
        return left_size < right_size ? -1 : 1;
    }
    return memcmp(left, right, left_size);
}

int yk_natural_compare(const char *a, const char *b)
{
    const char *left = a, *right = b;
    int order = 0;

    while (order == 0 && *left != '\0' && *right != '\0') {
        if (is_digit(*left) && is_digit(*right)) {
            order = compare_numbers(&left, &right);
        } else {
            order = (unsigned char)*left++ - (unsigned char)*right++;
        }
    }
    if (order == 0) {
        order = (*left != '\0') - (*right != '\0');
    }
    return order != 0 ? order : strcmp(a, b); /* 02 and 2 */
}
