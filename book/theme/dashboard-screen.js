// Draws the dashboard's cells. Letters are real text; grounds, lines and blocks lie on a canvas below them,
// since fonts leave gaps between box-drawing characters.
"use strict";
(globalThis.Prova ??= {}).Screen = (element) => {
  const [BOLD, UNDERLINED, DRAWN, SIGN, MARKED] = [1, 2, 4, 8, 16];
  const canvas = element.querySelector("canvas");
  const lines = element.querySelector("#rows");
  const pen = canvas.getContext("2d");
  const colour = (rgb) => `#${rgb.toString(16).padStart(6, "0")}`;
  /** A cell in device pixels, so that every edge falls on one. */
  let cell = { width: 1, height: 1, ratio: 1, line: 1 };
  let size = [0, 0];
  let shown = [];
  let last = null;

  /** The arms of a character: up, right, down, left. 1 is light, 2 heavy, 3 double. */
  const ARMS = Object.fromEntries(
    ("─0101 ━0202 │1010 ┃2020 ┌0110 ┏0220 ┐0011 ┓0022 └1100 ┗2200 ┘1001 ┛2002 ├1110 ┣2220 ┤1011 ┫2022 ┬0111 ┳0222 " +
      "┴1101 ┻2202 ┼1111 ╋2222 ╴0001 ╵1000 ╶0100 ╷0010 ═0303 ║3030 ╔0330 ╗0033 ╚3300 ╝3003")
      .split(" ").map((entry) => [entry[0], [...entry.slice(1)].map(Number)]));
  /** The directions in which a rounded corner opens. */
  const ROUND = { "╭": [1, 1], "╮": [-1, 1], "╯": [-1, -1], "╰": [1, -1] };
  /** The quarters that U+2596 to U+259F fill: 1 upper left, 2 upper right, 4 lower left, 8 lower right. */
  const QUARTERS = [4, 8, 1, 13, 9, 7, 11, 2, 6, 14];
  /** Column and row of each dot of Braille. */
  const DOTS = [[0, 0], [0, 1], [0, 2], [1, 0], [1, 1], [1, 2], [0, 3], [1, 3]];

  const drawArms = ([up, right, down, left], x, y, ground) => {
    const { width, height, line } = cell;
    const cross = (thickness) => {
      const [cx, cy] = [x + ((width - thickness) >> 1), y + ((height - thickness) >> 1)];
      if (up) pen.fillRect(cx, y, thickness, cy - y + thickness);
      if (down) pen.fillRect(cx, cy, thickness, y + height - cy);
      if (left) pen.fillRect(x, cy, cx - x + thickness, thickness);
      if (right) pen.fillRect(cx, cy, x + width - cx, thickness);
    };
    const weight = Math.max(up, right, down, left);
    cross(weight * line);
    if (weight === 3) {
      pen.fillStyle = ground;
      cross(line);
    }
  };

  const drawRound = ([across, along], x, y) => {
    const { width, height, line } = cell;
    const [cx, cy] = [x + ((width - line) >> 1) + line / 2, y + ((height - line) >> 1) + line / 2];
    const edge = across > 0 ? x + width : x;
    pen.beginPath();
    pen.moveTo(cx, along > 0 ? y + height : y);
    pen.arcTo(cx, cy, edge, cy, Math.abs(edge - cx));
    pen.lineWidth = line;
    pen.strokeStyle = pen.fillStyle;
    pen.stroke();
  };

  const drawSign = (sign, x, y, ground) => {
    const { width, height, line } = cell;
    const code = sign.codePointAt(0);
    /** Fills a part of the cell; its edges are given in eighths. */
    const part = (left, top, right, bottom) => {
      const [x0, x1] = [left, right].map((at) => Math.round((width * at) / 8));
      const [y0, y1] = [top, bottom].map((at) => Math.round((height * at) / 8));
      pen.fillRect(x + x0, y + y0, Math.max(x1 - x0, 1), Math.max(y1 - y0, 1));
    };
    if (ARMS[sign]) drawArms(ARMS[sign], x, y, ground);
    else if (ROUND[sign]) drawRound(ROUND[sign], x, y);
    else if (sign === "╌") pen.fillRect(x + (width >> 2), y + ((height - line) >> 1), width >> 1, line);
    else if (sign === "╎") for (const top of [1, 5]) pen.fillRect(x + ((width - line) >> 1), y + ((height * top) >> 3), line, height >> 2);
    else if (code === 0x2580) part(0, 0, 8, 4);
    else if (code >= 0x2581 && code <= 0x2588) part(0, 0x2588 - code, 8, 8);
    else if (code >= 0x2589 && code <= 0x258f) part(0, 0, 0x2590 - code, 8);
    else if (code === 0x2590) part(4, 0, 8, 8);
    else if (code >= 0x2591 && code <= 0x2593) {
      pen.globalAlpha = (code - 0x2590) / 4;
      part(0, 0, 8, 8);
      pen.globalAlpha = 1;
    } else if (code >= 0x2596 && code <= 0x259f) {
      for (const at of [0, 1, 2, 3].filter((bit) => (QUARTERS[code - 0x2596] >> bit) & 1)) {
        part((at & 1) * 4, (at >> 1) * 4, (at & 1) * 4 + 4, (at >> 1) * 4 + 4);
      }
    } else if (code >= 0x2800) {
      const dot = Math.max(2, Math.round(width / 3));
      for (const [column, row] of DOTS.filter((_, bit) => (code >> bit) & 1)) {
        pen.fillRect(x + Math.round((width * (2 * column + 1)) / 4 - dot / 2), y + Math.round((height * (2 * row + 1)) / 8 - dot / 2), dot, dot);
      }
    } else pen.fillText(sign, x, y + height / 2, width);
  };

  const drawRow = (runs, row) => {
    const spans = [];
    let [x, wasMarked] = [0, 0];
    const y = row * cell.height;
    for (const [text, cells, fg, bg, flags] of runs) {
      pen.fillStyle = colour(bg);
      pen.fillRect(x, y, cells * cell.width, cell.height);
      if (flags & MARKED) {
        // A tint keeps every text colour readable. The bar at its start also serves as the cursor.
        const accent = getComputedStyle(element).getPropertyValue("--link");
        pen.fillStyle = `${accent}20`;
        pen.fillRect(x, y, cells * cell.width, cell.height);
        pen.fillStyle = accent;
        if (!wasMarked) pen.fillRect(x, y, cell.line, cell.height);
      }
      wasMarked = flags & MARKED;
      const span = document.createElement("span");
      span.textContent = text;
      span.style.width = `${(cells * cell.width) / cell.ratio}px`;
      span.className = [[BOLD, "bold"], [UNDERLINED, "underlined"], [DRAWN, "drawn"], [SIGN, "sign"]]
        .filter(([flag]) => flags & flag).map(([, name]) => name).join(" ");
      if (flags & DRAWN) {
        [...text].forEach((sign, place) => {
          pen.fillStyle = colour(fg);
          drawSign(sign, x + place * cell.width, y, colour(bg));
        });
      } else span.style.color = colour(fg);
      spans.push(span);
      x += cells * cell.width;
    }
    (lines.children[row] ?? lines.appendChild(document.createElement("div"))).replaceChildren(...spans);
  };

  const draw = (frame) => {
    if (last?.ground !== frame.ground) shown = [];
    last = frame;
    if (shown.length === 0) {
      pen.fillStyle = element.style.background = colour(frame.ground);
      pen.fillRect(0, 0, canvas.width, canvas.height);
    }
    // A row that stays keeps its selection.
    frame.rows.forEach((runs, row) => {
      const key = JSON.stringify(runs);
      if (shown[row] !== key) drawRow(runs, row);
      shown[row] = key;
    });
    while (lines.children.length > frame.rows.length) lines.lastChild.remove();
    shown.length = frame.rows.length;
  };

  /** Fits the grid to the element; returns its columns and rows. If `columns` do not fit, it scrolls sideways. */
  const measure = (fontSize, columns) => {
    const ratio = devicePixelRatio;
    const family = getComputedStyle(lines).fontFamily;
    pen.font = `${fontSize}px ${family}`;
    const advance = pen.measureText("0".repeat(100)).width / 100;
    const room = [element.clientWidth - (element.clientWidth > 640 ? 20 : 6), element.clientHeight - 6].map((length) => length * ratio);
    const [width, height] = [advance, fontSize * 1.25].map((length) => Math.round(length * ratio));
    cell = { width, height, ratio, line: Math.max(1, Math.round((fontSize * ratio) / 14)) };
    size = [Math.min(400, Math.max(columns, Math.floor(room[0] / width))), Math.min(200, Math.floor(room[1] / height))].map((count) => Math.max(1, count));
    [canvas.width, canvas.height] = [size[0] * width, size[1] * height];
    Object.assign(canvas.style, { width: `${canvas.width / ratio}px`, height: `${canvas.height / ratio}px` });
    Object.assign(lines.style, { fontSize: `${fontSize}px`, letterSpacing: `${width / ratio - advance}px` });
    element.style.setProperty("--row", `${height / ratio}px`);
    element.style.setProperty("--left", `${Math.round(Math.max(0, element.clientWidth * ratio - canvas.width) / 2) / ratio}px`);
    element.style.setProperty("--top", `${Math.round(3 * ratio) / ratio}px`);
    Object.assign(pen, { font: `${fontSize * ratio}px ${family}`, textBaseline: "middle" });
    shown = [];
    if (last) draw(last);
    return size;
  };

  /** The cell under a pointer, what can be clicked there, and the text of its row. */
  const at = ({ clientX, clientY }) => {
    const box = canvas.getBoundingClientRect();
    const column = Math.min(size[0] - 1, Math.max(0, Math.floor(((clientX - box.left) * cell.ratio) / cell.width)));
    const row = Math.min(size[1] - 1, Math.max(0, Math.floor(((clientY - box.top) * cell.ratio) / cell.height)));
    const hit = last?.hits.findLast(([x, y, width, height]) => column >= x && column < x + width && row >= y && row < y + height);
    return { column, row, hit, text: lines.children[row]?.textContent ?? "" };
  };

  return { draw, measure, at, rowHeight: () => cell.height / cell.ratio };
};
