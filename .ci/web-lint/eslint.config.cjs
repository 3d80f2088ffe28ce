"use strict";
const { recommended } = require("@eslint/js").configs;

const MARKUP = "Users' text must stay text: build elements with dom.js.";
const LINKER = "src/teaching/book_builder/site/theme_bundle.rs links only one-line named imports, `export function` and `export const NAME`.";
const forbidden = [
  ["Identifier[name=/^(innerHTML|outerHTML|insertAdjacentHTML|srcdoc)$/]", MARKUP],
  ["ExportDefaultDeclaration, ExportAllDeclaration, ExportSpecifier, ExportNamedDeclaration > [kind=let]", LINKER],
  ["ImportDefaultSpecifier, ImportNamespaceSpecifier, ImportExpression", LINKER],
  ["TemplateElement[value.raw=/\\n/]", "The linker trims every line."],
];

module.exports = [
  recommended,
  // tsc knows the browser's globals.
  { rules: { "no-undef": "off", eqeqeq: "error", "prefer-const": "error", "no-var": "error", "no-eval": "error" } },
  {
    files: ["book/theme/workbench/**/*.js"],
    rules: {
      "max-lines": ["error", 200],
      "object-curly-newline": ["error", { ImportDeclaration: "never" }],
      "no-restricted-syntax": ["error", ...forbidden.map(([selector, message]) => ({ selector, message }))],
    },
  },
];
