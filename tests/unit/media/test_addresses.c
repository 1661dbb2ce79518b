#include "lib/suite.h"
#include "media/document.h"
#include "media/encoder_config.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define DOCUMENT(text, kind) {text, sizeof(text) - 1, YK_DOCUMENT_##kind}
#define FRAME "\xff\xd8\xff\xe0\0\0\xff\xd9"
#define HEX "00112233445566778899aabbccddeeff"

START_TEST(documents_are_identified_by_their_content)
{
    static const struct {
        const char *data;
        size_t size;
        enum yk_document_kind kind;
    } cases[] = {
        DOCUMENT("", UNKNOWN),
        DOCUMENT("G@\0\x10", UNKNOWN),
        DOCUMENT("#EXTM3U\n#EXT-X-TARGETDURATION:2\na.ts", UNKNOWN),
        DOCUMENT(FRAME FRAME FRAME, JPEG),
        DOCUMENT(FRAME FRAME FRAME FRAME FRAME FRAME FRAME FRAME FRAME, JPEG_SEQUENCE),
        DOCUMENT("\x89PNG\r\n", PNG),
        DOCUMENT("GIF89a", OTHER_IMAGE),
        DOCUMENT("<?xml version='1.0'?><svg>", OTHER_IMAGE),
        DOCUMENT("\r\n--frame\r\ncontent-type: image/jpeg", MULTIPART),
        DOCUMENT("\xef\xbb\xbf#EXTM3U", M3U),
        DOCUMENT("<?xml version='1.0'?><MPD>", DASH),
        DOCUMENT("<SmoothStreamingMedia>", SMOOTH_STREAMING),
        DOCUMENT("\n<!DOCTYPE HTML><svg>", WEB_PAGE),
        DOCUMENT("<script>", WEB_PAGE),
        DOCUMENT("<?xml version='1.0'?><ResponseStatus>", DATA),
        DOCUMENT("%PDF-1.7", PDF),
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        ck_assert_msg(yk_document_identify(cases[i].data, cases[i].size) == cases[i].kind, "%zu",
                      i);
    }
}
END_TEST

START_TEST(playlists_are_read_as_programs_and_people_write_them)
{
    static const struct {
        const char *text, *first;
        size_t count;
    } cases[] = {
        {"#EXTM3U\n", "", 0},
        {"http://a/1", "http://a/1", 1},
        {"\xef\xbb\xbf#EXTM3U\r\n\r\n#EXTINF:-1,One\r\n  http://a/1 \r\n\r\n", "http://a/1", 1},
        {"#EXTM3U\r#EXTINF:-1,One\rhttp://a/1|User-Agent=x\r", "http://a/1", 1},
        {"# Channel 1\nhttp://a/1\n", "http://a/1", 1},
        {"#EXTM3U\na\n#EXTINF:-1,Two\nb", "a", 2},
        {"[Playlist]\r\nNumberOfEntries=1\r\nfile1 = http://a/?b=c\r\nTitle1=x", "http://a/?b=c",
         1},
        {"[playlist]\nFile1=a\nFile2=b\n", "a", 2},
        {"<playlist><location>x</location><trackList><track>\n<location> "
         "http://a/?b&amp;c\n</location></track>",
         "http://a/?b&c", 1},
    };
    char first[YK_URL_MAX];

    for (size_t i = 0; i < COUNT(cases); i++) {
        enum yk_document_kind kind = yk_document_identify(cases[i].text, strlen(cases[i].text));

        ck_assert_uint_eq(yk_document_entries(first, cases[i].text, kind), cases[i].count);
        ck_assert_str_eq(first, cases[i].first);
    }
}
END_TEST

START_TEST(an_entry_gets_the_login_only_on_the_same_server)
{
    static const char *const cases[][2] = {
        {"c.ts", "https://u:XX@tuner/a/b/c.ts"},
        {"./../c.ts", "https://u:XX@tuner/a/c.ts"},
        {"../../../../c.ts", "https://u:XX@tuner/c.ts"},
        {"/c?d", "https://u:XX@tuner/c?d"},
        {"?d", "https://u:XX@tuner/a/b/list.m3u?d"},
        {"HTTPS://Tuner/c", "https://u:XX@tuner/c"},
        {"https://v:w@tuner/c", "https://v:w@tuner/c"},
        {"http://tuner/c", "http://tuner/c"},
        {"https://tuner:8443/c", "https://tuner:8443/c"},
        {"//other/c", "https://other/c"},
        {"https://tuner@other/c", "https://tuner@other/c"},
        {"/@other/c", NULL},
        {"https://tuner/@other/c", NULL},
        {"https://tuner#@other/c", NULL},
        {"file:///etc/passwd", NULL},
        {"concat:a", NULL},
        {"", NULL},
    };
    char url[YK_URL_MAX];

    for (size_t i = 0; i < COUNT(cases); i++) {
        bool is_valid = yk_url_resolve(url, "https://u:XX@tuner/a/b/list.m3u?x=/y", cases[i][0]);

        ck_assert_pstr_eq(is_valid ? url : NULL, cases[i][1]);
    }
    ck_assert(yk_url_resolve(url, "http://tuner", "c.ts"));
    ck_assert_str_eq(url, "http://tuner/c.ts");
}
END_TEST

START_TEST(fingerprints_are_read_in_the_usual_spellings)
{
    char out[YK_TLS_FINGERPRINT_SIZE];

    ck_assert(yk_fingerprint_parse(out, "SHA256:" HEX HEX));
    ck_assert(yk_fingerprint_parse(
        out, "sha256 Fingerprint=00:11:22:33:44:55:66:77:88:99:AA:BB:CC:DD:EE:FF " HEX));
    ck_assert_str_eq(out, HEX HEX);
    ck_assert(!yk_fingerprint_parse(out, HEX) && !yk_fingerprint_parse(out, HEX HEX "00"));
    ck_assert(!yk_fingerprint_parse(out, "sha256") && !yk_fingerprint_parse(out, HEX HEX "x"));
}
END_TEST

START_TEST(other_protocols_are_refused_by_name)
{
    static const char *const cases[][2] = {{"WHEP://cam/XX", "WebRTC"},
                                           {"ndi://XX", "NDI"},
                                           {"rtmpe://cam/live/XX", "RTMP"},
                                           {"rtmp://0.0.0.0:1935/live/XX", "does not listen"},
                                           {"udp://@:1234", "--stream"}};
    struct yk_encoder_settings settings;
    struct yk_refusal why;

    for (size_t i = 0; i < COUNT(cases); i++) {
        ck_assert(!yk_encoder_config_source(&settings, cases[i][0], "--from", &why));
        ck_assert_msg(strstr(why.text, cases[i][1]) != NULL && strstr(why.text, "XX") == NULL, "%s",
                      why.text);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        documents_are_identified_by_their_content,
        playlists_are_read_as_programs_and_people_write_them,
        an_entry_gets_the_login_only_on_the_same_server,
        fingerprints_are_read_in_the_usual_spellings,
        other_protocols_are_refused_by_name,
        NULL,
    };

    return suite_main("addresses", tests);
}
