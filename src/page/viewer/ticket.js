// Hides the link and the records from those who only listen (gateway/ticket.h).

const TYPED_CODE_MAX = 63; // bytes

// TweetNaCl exports itself to `module` where that exists, as in players that include Node.js.
/** @type {Nacl} */
const nacl = Reflect.get(self, "nacl") || module.exports;
const pageKeys = nacl.box.keyPair();
/** @type {Uint8Array} */
let sharedKey = new Uint8Array(0);
let ticket = "-"; // of the last stream request

/**
 * Each stream needs a new ticket.
 * @param {RequestInit} options
 */
async function renewTicket(options) {
  const response = await fetch("/offer", options);

  if (!response.ok) {
    throw new Error("the gateway has no offer");
  }
  const offer = new Uint8Array(await response.arrayBuffer());
  const nonce = offer.subarray(nacl.box.publicKeyLength);
  const code = new TextEncoder().encode(location.hash.slice(1)).subarray(0, TYPED_CODE_MAX);

  sharedKey = nacl.box.before(offer.subarray(0, nacl.box.publicKeyLength), pageKeys.secretKey);
  ticket = toHex(joinBytes([pageKeys.publicKey, nonce, nacl.box.after(code, nonce, sharedKey)]));
}

/**
 * @param {Uint8Array} sealed a nonce and a box
 * @returns {Uint8Array}
 */
function unseal(sealed) {
  const { nonceLength } = nacl.box;
  const bytes = nacl.box.open.after(sealed.subarray(nonceLength), sealed.subarray(0, nonceLength), sharedKey);

  if (!bytes) {
    throw new Error("a record is damaged");
  }
  return bytes;
}
