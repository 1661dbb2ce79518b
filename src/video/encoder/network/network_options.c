#include "encoder/network/network_options.h"

#include <ctype.h>
#include <libavutil/avstring.h>
#include <stdlib.h>
#include <string.h>

/* None of these opens a URL except through io_open. DASH and SDP files would. */
#define FORMATS                                                                                   \
    "hls,mpegts,mov,matroska,flv,live_flv,mpeg,asf,avi,ogg,mpjpeg,mjpeg,jpeg_pipe,h264,hevc,aac," \
    "ac3,eac3,mp3,webvtt"
/* While libavformat guesses the codec of one track, it holds back all others. */
#define SHORT_PROBE "max_probe_packets=4"

static const char rtsp_options[] =
    "protocol_whitelist=tcp,udp,rtp rtsp_flags=prefer_tcp buffer_size=4194304 " SHORT_PROBE;
static const char rtsps_options[] =
    "protocol_whitelist=tls,tcp,httpproxy rtsp_transport=tcp " SHORT_PROBE;
static const char rtmp_options[] =
    "protocol_whitelist=rtmp,rtmps,tls,tcp,httpproxy format_whitelist=flv,live_flv " SHORT_PROBE;
static const char srt_options[] =
    "protocol_whitelist=srt format_whitelist=" FORMATS " " SHORT_PROBE;
static const char http_options[] =
    "protocol_whitelist=" YK_HTTP_PROTOCOLS ",crypto,data "
    "format_whitelist=" FORMATS " extension_picky=0 http_multiple=0 seg_format_options=" SHORT_PROBE
    " " SHORT_PROBE;

static void percent_decode(char *text)
{
    for (char *at = text; (at = strchr(at, '%')) != NULL; at++) {
        if (isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2])) {
            *at = (char)strtol((char[]){at[1], at[2], '\0'}, NULL, 16);
            memmove(at + 1, at + 3, strlen(at + 3) + 1);
        }
    }
}

/* Moves the passphrase and stream ID from the URL to the options. FFmpeg would turn "+" into a
 * space, and only some versions decode "%26". */
static int set_srt_options(struct yk_upstream *input, char url[YK_URL_MAX], AVDictionary **options)
{
    char query[YK_URL_MAX], *next = NULL;
    size_t start = strcspn(url, "?");
    int result = input->is_listener ? av_dict_set(options, "mode", "listener", 0) : 0;

    start += url[start] == '?';
    av_strlcpy(query, url + start, sizeof query);
    url[start] = '\0';
    for (char *pair = strtok_r(query, "&", &next); pair != NULL && result >= 0;
         pair = strtok_r(NULL, "&", &next)) {
        const char *value;

        if (av_strstart(pair, "streamid=", &value)) {
            percent_decode(pair);
            result = av_dict_set(options, "streamid", value, 0);
        } else if (av_strstart(pair, "passphrase=", &value)) {
            percent_decode(pair);
            if (*value != '\0' && (strlen(value) < 10 || strlen(value) > 79)) {
                input->aborted = YK_CAUSE_PASSPHRASE_LENGTH;
                return AVERROR(EINVAL);
            }
            result = av_dict_set(options, "passphrase", value, 0);
        } else {
            av_strlcatf(url, YK_URL_MAX, "%s&", pair);
        }
    }
    return result;
}

/* FFmpeg does not decode an RTMP login. */
static void decode_login(char url[YK_URL_MAX])
{
    char login[YK_URL_MAX], *start = strstr(url, "://") + strlen("://");
    const char *sign = memchr(start, '@', strcspn(start, "/?#"));

    if (sign != NULL) {
        av_strlcpy(login, start, (size_t)(sign - start) + 1);
        percent_decode(login);
        if (strpbrk(login, "/?#") == NULL) {
            av_strlcat(login, sign, sizeof login);
            av_strlcpy(start, login, YK_URL_MAX - (size_t)(start - url));
        }
    }
}

static const char *options_for(const char *url)
{
    if (av_strstart(url, "rtsp", NULL)) {
        return av_strstart(url, "rtsps:", NULL) ? rtsps_options : rtsp_options;
    }
    if (av_strstart(url, "rtmp", NULL)) {
        return rtmp_options;
    }
    return av_strstart(url, "srt:", NULL) ? srt_options : http_options;
}

int yk_upstream_open_format(struct yk_upstream *input, const char *demuxer)
{
    const AVInputFormat *forced = demuxer != NULL ? av_find_input_format(demuxer) : NULL;
    AVDictionary *options = NULL;
    char url[YK_URL_MAX];
    int result = av_dict_parse_string(&options, options_for(input->url), "=", " ", 0);

    av_strlcpy(url, input->url, sizeof url);
    if (av_strstart(url, "rtmp", NULL)) {
        decode_login(url);
    } else if (result >= 0 && av_strstart(url, "srt:", NULL)) {
        result = set_srt_options(input, url, &options);
    } else if (result >= 0 && av_strstart(url, "rtsp:", NULL) && forced != NULL) {
        result = av_dict_set(&options, "rtsp_transport", "udp", 0);
    }
    if (result >= 0) {
        result = avformat_open_input(&input->format, url, forced, &options);
    }
    av_dict_free(&options);
    return result;
}
