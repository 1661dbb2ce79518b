// From TweetNaCl, which src/page/page.mk puts before the scripts of a browser screen.
interface Nacl {
  box: {
    nonceLength: number;
    publicKeyLength: number;
    keyPair(): { publicKey: Uint8Array; secretKey: Uint8Array };
    before(publicKey: Uint8Array, secretKey: Uint8Array): Uint8Array;
    after(message: Uint8Array, nonce: Uint8Array, key: Uint8Array): Uint8Array;
    open: { after(box: Uint8Array, nonce: Uint8Array, key: Uint8Array): Uint8Array | null };
  };
}
declare const module: { exports: Nacl };
