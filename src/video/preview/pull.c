#include "preview/pull.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <errno.h>
#include <libavutil/intreadwrite.h>
#include <poll.h>

#include "preview/picture.h"

#define CONNECT_S 4
#define TRANSFER_S 8
#define IMAGE_MAX_MIB 8 /* 1920x1080 with four bytes a pixel */
#define IMAGE_MAX ((size_t)IMAGE_MAX_MIB << 20)
#define HEADERS_MAX 16384
#define BYTES_PER_S 2500000
#define BMP_WIDTH_AT 18 /* in all headers but OS/2's, which has 12 bytes */
#define BMP_INFO_SIZE_AT 14
#define BMP_INFO_MIN 40
#define CHECK_DEVICE "check the appliance's power, cable and address, and the firewall"

struct transfer {
    int socket;
    size_t header_size, size;
    uint8_t *image;
};

static int connect_error(int fd, const struct sockaddr_in *address)
{
    socklen_t size = sizeof(int);
    int error = ETIMEDOUT;

    if (fd < 0 || (connect(fd, (const struct sockaddr *)address, sizeof *address) != 0 &&
                   errno != EINPROGRESS)) {
        return errno;
    }
    if (poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, CONNECT_S * 1000) == 1) {
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
    }
    return error;
}

int yk_preview_connect(const struct yk_preview_request *request)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(request->port)};
    const char *host = inet_ntoa(request->address);
    int fd, error;

    if (!yk_igmp_sender_parse(&address.sin_addr, host) || request->port == 0) {
        yk_preview_give_up(YK_PREVIEW_BAD_REQUEST,
                           "%s:%u is not the address of an appliance; correct its driver.host",
                           host, request->port);
    }
    fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    error = connect_error(fd, &address);
    if (error != 0) {
        yk_preview_give_up(YK_PREVIEW_NO_SIGNAL, "cannot connect to %s:%u: %s; " CHECK_DEVICE, host,
                           request->port, strerror(error));
    }
    curl_global_init(CURL_GLOBAL_DEFAULT); /* it reads files */
    return fd;
}

/* ---- libcurl's callbacks */

static curl_socket_t give_socket(void *context, curlsocktype purpose, struct curl_sockaddr *address)
{
    (void)purpose;
    (void)address;
    return ((const struct transfer *)context)->socket;
}

static int skip_connect(void *context, curl_socket_t socket, curlsocktype purpose)
{
    (void)context;
    (void)socket;
    (void)purpose;
    return CURL_SOCKOPT_ALREADY_CONNECTED;
}

static int report_progress(void *context, curl_off_t expected, curl_off_t received,
                           curl_off_t to_send, curl_off_t sent)
{
    (void)context;
    (void)to_send;
    (void)sent;
    yk_preview_progress((uint64_t)received);
    return expected > (curl_off_t)IMAGE_MAX;
}

static size_t handle_header(char *data, size_t size, size_t count, void *context)
{
    struct transfer *transfer = context;

    (void)data;
    transfer->header_size += size * count;
    return transfer->header_size <= HEADERS_MAX ? size * count : 0;
}

static size_t handle_body(char *data, size_t size, size_t count, void *context)
{
    struct transfer *transfer = context;

    if (size * count > IMAGE_MAX - transfer->size) {
        return 0;
    }
    memcpy(transfer->image + transfer->size, data, size * count);
    transfer->size += size * count;
    return size * count;
}

/* ---- the image */

static void set_options(CURL *easy, const char *url, struct transfer *transfer)
{
    curl_easy_setopt(easy, CURLOPT_URL, url);
    curl_easy_setopt(easy, CURLOPT_PROXY, "");
    curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_TIMEOUT, (long)TRANSFER_S);
    curl_easy_setopt(easy, CURLOPT_MAX_RECV_SPEED_LARGE, (curl_off_t)BYTES_PER_S);
    curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, give_socket);
    curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, skip_connect);
    curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
    curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, report_progress);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, handle_header);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, handle_body);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, transfer);
}

static void download(const char *url, struct transfer *transfer)
{
    CURL *easy = yk_preview_need(curl_easy_init());
    long status = 0;
    CURLcode code;

    set_options(easy, url, transfer);
    code = curl_easy_perform(easy);
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    if (status != 0 && status != 200) {
        yk_preview_give_up(YK_PREVIEW_NO_PICTURE,
                           "%s: HTTP status %ld; check that the transmitter has an input signal "
                           "and supports image pull",
                           url, status);
    }
    if (code == CURLE_WRITE_ERROR || code == CURLE_ABORTED_BY_CALLBACK) {
        yk_preview_give_up(YK_PREVIEW_TOO_LARGE,
                           "%s: the response is too large (the limit is %d MiB); reduce the width "
                           "of the appliance's image pull",
                           url, IMAGE_MAX_MIB);
    }
    if (code == CURLE_OPERATION_TIMEDOUT) {
        yk_preview_give_up(YK_PREVIEW_NO_SIGNAL,
                           "%s: no image within %d s; restart the appliance if this persists", url,
                           TRANSFER_S);
    }
    if (code != CURLE_OK) {
        yk_preview_give_up(YK_PREVIEW_NO_SIGNAL, "%s: %s; restart the appliance if this persists",
                           url, curl_easy_strerror(code));
    }
}

/* For the message only: the decoder has its own limit. */
static void check_bitmap_size(const uint8_t *image)
{
    if (image[0] == 'B' && image[1] == 'M' && AV_RL32(image + BMP_INFO_SIZE_AT) >= BMP_INFO_MIN) {
        yk_preview_check_size(llabs((int32_t)AV_RL32(image + BMP_WIDTH_AT)),
                              llabs((int32_t)AV_RL32(image + BMP_WIDTH_AT + 4)));
    }
}

void yk_preview_pull(const struct yk_preview_request *request, int socket)
{
    static struct yk_preview_image image;
    struct transfer transfer = {
        .socket = socket,
        .image = yk_preview_need(calloc(1, IMAGE_MAX + AV_INPUT_BUFFER_PADDING_SIZE))};
    AVCodecContext *decoder = yk_preview_open_decoder(AV_CODEC_ID_BMP);
    AVPacket *packet = yk_preview_need(av_packet_alloc());
    AVFrame *frame = yk_preview_need(av_frame_alloc());
    char url[64];

    snprintf(url, sizeof url, "http://%s:%u/pull.bmp", inet_ntoa(request->address), request->port);
    download(url, &transfer);
    check_bitmap_size(transfer.image);
    packet->data = transfer.image;
    packet->size = (int)transfer.size;
    if (avcodec_send_packet(decoder, packet) < 0 || avcodec_receive_frame(decoder, frame) < 0) {
        yk_preview_give_up(YK_PREVIEW_NO_PICTURE,
                           "%s: not a valid BMP image; check the appliance's address and firmware",
                           url);
    }
    yk_preview_scale(&image, frame);
    yk_preview_deliver(&image);
}
