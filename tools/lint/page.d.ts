// From the QR code library that src/page/page.mk appends to the page's scripts.
declare function qrcode(version: number, errorCorrection: "L" | "M" | "Q" | "H"): any;

// Chromium offers this to pages, but the standard only to workers.
declare class MediaStreamTrackProcessor {
  constructor(options: { track: MediaStreamTrack; maxBufferSize?: number });
  readonly readable: ReadableStream;
}
