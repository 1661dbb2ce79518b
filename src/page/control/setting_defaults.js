// setting_defaults.js - generated from src/core/wire/settings.def by "make gen".
/** @type {Required<Settings>} */
const SETTING_DEFAULTS = { bezel: null, captions: false, fallback: null, message: null, mode: null, mute: false, power: null, rotate: 0, tv_channel: null, volume: 100 };
