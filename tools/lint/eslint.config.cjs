"use strict";

const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { rules: { eqeqeq: ["error", "smart"], "no-var": "error" } },
  { ignores: ["src/page/**"], languageOptions: { globals: globals.node } },
  { files: ["src/page/**", "tests/**"], languageOptions: { globals: globals.browser } },
  {
    // The page's scripts are concatenated and share one scope. tsc sees them all and reports undefined names.
    files: ["src/page/**/*.js"],
    languageOptions: { sourceType: "script" },
    rules: { "no-undef": "off", "no-unused-vars": ["error", { vars: "local" }] },
  },
];
