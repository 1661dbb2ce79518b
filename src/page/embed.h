/* embed.h - puts the files of a page into a program. */
#pragma once

/* Defines page_NAME and page_NAME_end around the bytes of `file` in YK_PAGE_FOLDER. The assembler
 * includes it unchanged; page.mk has the dependency on it. */
#define YK_PAGE_EMBED(name, file)                                   \
    __asm__(".section .rodata\n"                                    \
            "page_" #name ": .incbin \"" YK_PAGE_FOLDER file "\"\n" \
            "page_" #name "_end: .byte 0\n"                         \
            ".previous\n");                                         \
    extern __attribute__((visibility("hidden"))) const char page_##name[], page_##name##_end[]

/* The members of a struct yk_http_file for the embedded file `name`. */
#define YK_PAGE_BYTES(name) .bytes = page_##name, .end = page_##name##_end
#define YK_PAGE_GZIP(name) .gzip = page_##name, .gzip_end = page_##name##_end
