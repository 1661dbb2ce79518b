// From the QR code library that src/page/page.mk appends to the page's scripts.
declare function qrcode(version: number, errorCorrection: "L" | "M" | "Q" | "H"): any;
