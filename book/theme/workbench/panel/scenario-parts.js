// Finds the manifests and the settings inside a scenario's text, so that the editor can offer them by themselves.

/** @typedef {{ label: string, from: number, to: number }} Part */

/** The YAML of each `inline(…)`, named after its first object. @param {string} text @returns {Part[]} */
export function inlineManifests(text) {
  return [...text.matchAll(/(inline\(\s*r(#+)"\n?)([^]*?)"\2/g)].map(({ index, 1: opening, 3: yaml }, number) => {
    const name = /\bname: *([\w.-]+)/.exec(yaml)?.[1] ?? `manifest-${number + 1}`;
    return { label: `${name}.yaml`, from: index + opening.length, to: index + opening.length + yaml.length };
  });
}

/** The value of each entry of `settings: {…}`, without its quotes. @param {string} text @returns {Part[]} */
export function settingValues(text) {
  const map = /^(?:(?!\/\/).)*?\bsettings: *\{[^}]*\}/m.exec(text);
  return [...map?.[0].matchAll(/("([\w.-]+)" *: *)(?:(")([^"\n]*)"|([\w.]*))/g) ?? []].map(({ index, 1: head, 2: label, 3: quote = "", 4: quoted, 5: bare }) => {
    const from = (map?.index ?? 0) + index + head.length + quote.length;
    return { label, from, to: from + (quote ? quoted : bare).length };
  });
}

/** @param {string} text @param {Part} part @param {string} replacement */
export const withPart = (text, { from, to }, replacement) => text.slice(0, from) + replacement + text.slice(to);
