/* nvdec.so - a simulated NVIDIA decoder. It stands in for libcuda.so.1 and libnvcuvid.so.1, and is
 * preloaded too. FFmpeg and mpv then take their real paths for frames on a GPU, with Mesa's software
 * renderer. It shows nothing about a driver's system calls or speed.
 *
 * A second, software decoder supplies the pixels, so only H.264 without B-frames works. With
 * $NVDEC_CANNOT_COPY, each copy to main memory fails. tests.mk adds the functions that only have to
 * succeed. */
#include <GL/gl.h>
#include <assert.h>
#include <dlfcn.h>
#include <ffnvcodec/dynlink_cuda.h>
#include <ffnvcodec/dynlink_nvcuvid.h>
#include <libavcodec/avcodec.h>
#include <libavutil/hwcontext.h>
#include <stdlib.h>
#include <string.h>

/* The player's module has loaded these libraries, so RTLD_NEXT does not find them. */
#define LOADED(file) dlopen(file, RTLD_LAZY | RTLD_NOLOAD)
#define FIND(file, name) dlsym(LOADED(file), name)
#define AVCODEC "libavcodec.so." AV_STRINGIFY(LIBAVCODEC_VERSION_MAJOR)
#define AV(name) (__extension__(typeof(&(name))) FIND(AVCODEC, #name))
#define GL(name) (__extension__(typeof(&(name))) find_gl(#name))

constexpr size_t SURFACES_MAX = 64;
constexpr unsigned SIDE_MAX = 4096; /* pixels */
constexpr CUresult FAILURE = 1;

struct decoder {
    size_t width, height;
    uint8_t *surfaces[SURFACES_MAX]; /* NV12 */
};

tcuDeviceGetCount cuDeviceGetCount;
tcuDeviceGet cuDeviceGet;
tcuDeviceGetAttribute cuDeviceGetAttribute;
tcuGLGetDevices_v2 cuGLGetDevices_v2;
tcuCtxCreate_v2 cuCtxCreate_v2;
tcuGetErrorName cuGetErrorName;
tcuGetErrorString cuGetErrorString;
tcuModuleLoadData cuModuleLoadData;
tcuMemAlloc_v2 cuMemAlloc_v2;
tcuMemFree_v2 cuMemFree_v2;
tcuMemcpy2DAsync_v2 cuMemcpy2DAsync_v2;
tcuGraphicsGLRegisterImage cuGraphicsGLRegisterImage;
tcuGraphicsSubResourceGetMappedArray cuGraphicsSubResourceGetMappedArray;
tcuvidGetDecoderCaps cuvidGetDecoderCaps;
tcuvidCreateDecoder cuvidCreateDecoder;
tcuvidDecodePicture cuvidDecodePicture;
tcuvidDestroyDecoder cuvidDestroyDecoder;
/* The name that FFmpeg uses on 64-bit hosts. */
CUresult cuvidMapVideoFrame64(CUvideodecoder handle, int index, CUdeviceptr *memory,
                              unsigned *pitch, CUVIDPROCPARAMS *);

/* ---- the pixels */

static AVFrame *pixels; /* of the packet that the hardware is given */

int avcodec_send_packet(AVCodecContext *avctx, const AVPacket *avpkt)
{
    static AVCodecContext *software;

    if (avpkt != nullptr && avctx->codec_id == AV_CODEC_ID_H264) {
        if (software == nullptr) {
            software = AV(avcodec_alloc_context3)(AV(avcodec_find_decoder)(AV_CODEC_ID_H264));
            AV(avcodec_open2)(software, nullptr, nullptr);
            pixels = AV(av_frame_alloc)();
        }
        AV(avcodec_send_packet)(software, avpkt);
        AV(avcodec_receive_frame)(software, pixels);
    }
    return AV(avcodec_send_packet)(avctx, avpkt);
}

/* FFmpeg 5.1 ignores a failure of CUDA's copy, but not one of VA-API's. */
int av_hwframe_transfer_data(AVFrame *dst, const AVFrame *src, int flags)
{
    return getenv("NVDEC_CANNOT_COPY") != nullptr ? AVERROR_EXTERNAL
                                                  : AV(av_hwframe_transfer_data)(dst, src, flags);
}

static void write_surface(uint8_t *surface, const struct decoder *decoder)
{
    uint8_t *chroma = surface + decoder->height * decoder->width;

    assert(pixels->width <= (int)decoder->width && pixels->height <= (int)decoder->height);
    for (ptrdiff_t y = 0; y < pixels->height; y++) {
        memcpy(surface, pixels->data[0] + y * pixels->linesize[0], (size_t)pixels->width);
        surface += decoder->width;
    }
    for (ptrdiff_t y = 0; y < pixels->height / 2; y++) {
        for (ptrdiff_t x = 0; x < pixels->width; x++) {
            chroma[x] = pixels->data[1 + x % 2][y * pixels->linesize[1] + x / 2];
        }
        chroma += decoder->width;
    }
}

/* ---- libcuda. Its memory is main memory, and its array an OpenGL texture. */

static void *pointer_to(uintptr_t address)
{
    return (void *)address; // NOLINT(performance-no-int-to-ptr): CUDA's addresses are integers
}

CUresult cuDeviceGetCount(int *count)
{
    *count = 1;
    return CUDA_SUCCESS;
}

CUresult cuDeviceGet(CUdevice *device, int)
{
    *device = 0;
    return CUDA_SUCCESS;
}

CUresult cuDeviceGetAttribute(int *value, CUdevice_attribute, CUdevice)
{
    *value = 256; /* FFmpeg asks for the alignment of textures */
    return CUDA_SUCCESS;
}

CUresult cuGLGetDevices_v2(unsigned *count, CUdevice *devices, unsigned, CUGLDeviceList)
{
    *count = 1;
    return cuDeviceGet(devices, 0);
}

CUresult cuCtxCreate_v2(CUcontext *context, unsigned, CUdevice)
{
    *context = pointer_to(1);
    return CUDA_SUCCESS;
}

CUresult cuGetErrorName(CUresult, const char **name)
{
    *name = "simulated error";
    return CUDA_SUCCESS;
}

CUresult cuGetErrorString(CUresult error, const char **text)
{
    return cuGetErrorName(error, text);
}

/* Filters that run on the GPU would write no pixels. */
CUresult cuModuleLoadData(CUmodule *, const void *)
{
    return FAILURE;
}

CUresult cuMemAlloc_v2(CUdeviceptr *memory, size_t size)
{
    *memory = (uintptr_t)malloc(size);
    return *memory != 0 ? CUDA_SUCCESS : FAILURE;
}

CUresult cuMemFree_v2(CUdeviceptr memory)
{
    free(pointer_to(memory));
    return CUDA_SUCCESS;
}

CUresult cuGraphicsGLRegisterImage(CUgraphicsResource *resource, GLuint texture, GLenum, unsigned)
{
    *resource = pointer_to(texture);
    return CUDA_SUCCESS;
}

CUresult cuGraphicsSubResourceGetMappedArray(CUarray *array, CUgraphicsResource resource, unsigned,
                                             unsigned)
{
    *array = (CUarray)resource;
    return CUDA_SUCCESS;
}

static void *find_gl(const char *name)
{
    return (__extension__(void *(*)(const char *)) FIND("libEGL.so.1", "eglGetProcAddress"))(name);
}

static void copy_to_texture(const CUDA_MEMCPY2D *copy, const uint8_t *from)
{
    GLint green_bits = 0;

    GL(glBindTexture)(GL_TEXTURE_2D, (GLuint)(uintptr_t)copy->dstArray);
    GL(glGetTexLevelParameteriv)(GL_TEXTURE_2D, 0, GL_TEXTURE_GREEN_SIZE, &green_bits);

    const size_t channels = green_bits > 0 ? 2 : 1;
    const GLsizei width = (GLsizei)(copy->WidthInBytes / channels), height = (GLsizei)copy->Height;
    const GLenum format = channels == 2 ? GL_RG : GL_RED;

    GL(glPixelStorei)(GL_UNPACK_ROW_LENGTH, (GLint)(copy->srcPitch / channels));
    GL(glTexSubImage2D)(GL_TEXTURE_2D, 0, 0, 0, width, height, format, GL_UNSIGNED_BYTE, from);
    GL(glPixelStorei)(GL_UNPACK_ROW_LENGTH, 0);
    GL(glBindTexture)(GL_TEXTURE_2D, 0);
}

CUresult cuMemcpy2DAsync_v2(const CUDA_MEMCPY2D *copy, CUstream)
{
    const uint8_t *from =
        copy->srcMemoryType == CU_MEMORYTYPE_HOST ? copy->srcHost : pointer_to(copy->srcDevice);
    uint8_t *to =
        copy->dstMemoryType == CU_MEMORYTYPE_HOST ? copy->dstHost : pointer_to(copy->dstDevice);

    if (copy->dstMemoryType == CU_MEMORYTYPE_ARRAY) {
        copy_to_texture(copy, from);
        return CUDA_SUCCESS;
    }
    for (size_t y = 0; y < copy->Height; y++) {
        memcpy(to + y * copy->dstPitch, from + y * copy->srcPitch, copy->WidthInBytes);
    }
    return CUDA_SUCCESS;
}

/* ---- libnvcuvid */

CUresult cuvidGetDecoderCaps(CUVIDDECODECAPS *asked)
{
    asked->bIsSupported = asked->eCodecType == cudaVideoCodec_H264 &&
                          asked->eChromaFormat == cudaVideoChromaFormat_420 &&
                          asked->nBitDepthMinus8 == 0;
    asked->nMaxWidth = asked->nMaxHeight = SIDE_MAX;
    asked->nMaxMBCount = (SIDE_MAX / 16) * (SIDE_MAX / 16);
    asked->nOutputFormatMask = 1U << cudaVideoSurfaceFormat_NV12;
    return CUDA_SUCCESS;
}

CUresult cuvidCreateDecoder(CUvideodecoder *handle, CUVIDDECODECREATEINFO *wanted)
{
    struct decoder *decoder = malloc(sizeof *decoder);

    assert(decoder != nullptr);
    *decoder = (struct decoder){.width = wanted->ulWidth, .height = wanted->ulHeight};
    *handle = decoder;
    return CUDA_SUCCESS;
}

CUresult cuvidDecodePicture(CUvideodecoder handle, CUVIDPICPARAMS *picture)
{
    struct decoder *decoder = handle;

    assert((size_t)picture->CurrPicIdx < SURFACES_MAX);

    uint8_t **surface = &decoder->surfaces[picture->CurrPicIdx];

    if (*surface == nullptr) {
        *surface = calloc(decoder->height * 3 / 2, decoder->width);
    }
    assert(*surface != nullptr);
    if (pixels->data[0] != nullptr) {
        write_surface(*surface, decoder);
    }
    return CUDA_SUCCESS;
}

CUresult cuvidMapVideoFrame64(CUvideodecoder handle, int index, CUdeviceptr *memory,
                              unsigned *pitch, CUVIDPROCPARAMS *)
{
    const struct decoder *decoder = handle;

    *memory = (uintptr_t)decoder->surfaces[index];
    *pitch = (unsigned)decoder->width;
    return *memory != 0 ? CUDA_SUCCESS : FAILURE;
}

CUresult cuvidDestroyDecoder(CUvideodecoder handle)
{
    struct decoder *decoder = handle;

    for (size_t i = 0; i < SURFACES_MAX; i++) {
        free(decoder->surfaces[i]);
    }
    free(decoder);
    return CUDA_SUCCESS;
}
