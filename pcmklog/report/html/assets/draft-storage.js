/* Keeps the draft in the browser, encrypted, because in Chromium all local files share one localStorage.

   The key is a hash of the report's embedded lines, so only a copy of this report can derive it. */
import { byId } from "./dom.js";

const NONCE_BYTES = 12;

/** The name differs from those under which earlier versions keep their drafts. */
const getName = () => `pcmklog edits ${byId("raw-lines").dataset.key}`;

/** A page that is served over plain HTTP cannot encrypt, but its storage belongs to its own server. */
export const getEntry = () => (crypto.subtle ? `${getName()} encrypted` : getName());

/** @type {Promise<CryptoKey> | undefined} */
let key;

async function deriveKey() {
  /* The prefix makes this hash differ from the one in the name of the entry, which any local page can read. */
  const material = new TextEncoder().encode(`draft key\n${getName()}\n${byId("raw-lines").textContent}`);
  return crypto.subtle.importKey("raw", await crypto.subtle.digest("SHA-256", material), "AES-GCM", false, ["encrypt", "decrypt"]);
}

/** @param {string} text */
async function encrypt(text) {
  const iv = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await (key ??= deriveKey()), new TextEncoder().encode(text));
  return btoa(Array.from([...iv, ...new Uint8Array(sealed)], (byte) => String.fromCharCode(byte)).join(""));
}

/** @param {string} stored */
async function decrypt(stored) {
  const bytes = Uint8Array.from(atob(stored), (letter) => letter.charCodeAt(0));
  const algorithm = { name: "AES-GCM", iv: bytes.slice(0, NONCE_BYTES) };
  return new TextDecoder().decode(await crypto.subtle.decrypt(algorithm, await (key ??= deriveKey()), bytes.slice(NONCE_BYTES)));
}

/** Store a text, or remove it if it is null. @param {string | null} text */
export async function writeStored(text) {
  if (text === null) localStorage.removeItem(getEntry());
  else localStorage.setItem(getEntry(), crypto.subtle ? await encrypt(text) : text);
}

/** Return the stored text, or null. */
export async function readStored() {
  const stored = localStorage.getItem(getEntry());
  return stored !== null && crypto.subtle ? decrypt(stored) : stored;
}
