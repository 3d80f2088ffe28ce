// The format in which the module is downloaded, and its decoder. packer.js is the encoder.
//
// Brotli finds few repeats in WebAssembly code, because equal instruction sequences differ in their operands. So each
// kind of operand has a stream of its own, and is coded relative to those that were used last.

/** `rest` holds the other sections. `layout` holds the place of the code, the functions' sizes and their order in `ops`. */
export const STREAMS = /** @type {const} */ ([
  "rest", "layout", "ops", "gets", "sets", "labels", "calls", "constants", "offsets", "farOffsets", "addresses", "farAddresses",
]);

/** Source: the WebAssembly specification, "Binary Format: Instructions". */
export const Op = {
  block: 0x02, br: 0x0c, brIf: 0x0d, call: 0x10, localGet: 0x20, localSet: 0x21, localTee: 0x22,
  firstLoad: 0x28, lastStore: 0x3e, noResult: 0x40, i32Const: 0x41, i64Const: 0x42, i32Add: 0x6a,
};
/** The natural alignment of each load and store. */
export const ALIGNMENTS = [2, 3, 2, 3, 0, 0, 1, 1, 0, 0, 1, 1, 2, 2, 2, 3, 2, 3, 0, 1, 0, 1, 2];
/** Codes of our own in `ops`. `recentGet` and `alignment` begin ranges; `literal` escapes a byte. */
export const Token = { recentGet: 0xe0, alignment: 0xe8, emptyBlock: 0xec, addOffset: 0xed, address: 0xee, literal: 0xef };

/** The lengths of the move-to-front lists of locals and of offsets. */
export const RECENT_LOCALS = 32;
export const RECENT_OFFSETS = 8;
/** In `offsets`, a smaller byte is the offset itself. A larger one names a recent offset and a distance in words. */
export const FAR_OFFSET = 32;
export const MAX_WORDS = 8;
export const DISTANCES = 2 * MAX_WORDS + 1;

/** A position in a byte array. */
export class Cursor {
  /** @param {Uint8Array<ArrayBuffer>} bytes */
  constructor(bytes, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  readByte() {
    return this.bytes[this.at++];
  }

  /** Reads an unsigned LEB128 number. */
  read() {
    for (let value = 0, shift = 0; ; shift += 7) {
      const byte = this.bytes[this.at++];
      value |= (byte & 127) << shift;
      if (!(byte & 128)) return value;
    }
  }

  /** Reads a length, then that many bytes. */
  readBytes() {
    const length = this.read();
    return this.bytes.subarray(this.at, this.at += length);
  }

  /** @param {number} byte */
  writeByte(byte) {
    this.bytes[this.at++] = byte;
  }

  /** Writes a LEB128 number that is not negative. In a signed one, the last byte is at most 63. @param {number} value */
  write(value, maxLastByte = 127) {
    for (; value > maxLastByte; value >>= 7) this.bytes[this.at++] = value | 128;
    this.bytes[this.at++] = value;
  }

  /** Copies a LEB128 number of any width. @param {Cursor} source */
  copy(source) {
    for (let byte = 128; byte & 128;) this.bytes[this.at++] = byte = source.bytes[source.at++];
  }
}

/** Puts `value` first and drops the entry at `rank`. @param {Int32Array} list @param {number} rank @param {number} value */
export function moveToFront(list, rank, value) {
  for (; rank > 0; rank--) list[rank] = list[rank - 1];
  return (list[0] = value);
}

/** What the encoder and the decoder both track. @param {(index: number) => Uint8Array<ArrayBuffer>} bytesOf */
export function newState(bytesOf) {
  const cursors = Object.fromEntries(STREAMS.map((name, index) => [name, new Cursor(bytesOf(index))]));
  return {
    .../** @type {Record<typeof STREAMS[number], Cursor>} */ (cursors),
    recentLocals: new Int32Array(RECENT_LOCALS), recentOffsets: new Int32Array(RECENT_OFFSETS), lastAddress: 0,
  };
}
/** @typedef {ReturnType<typeof newState>} State */

/** @param {State} state */
function readOffset({ offsets, farOffsets, recentOffsets }) {
  const code = offsets.readByte();
  if (code < FAR_OFFSET) return code;
  if (code === FAR_OFFSET) return moveToFront(recentOffsets, RECENT_OFFSETS - 1, farOffsets.read());
  const rank = (code - FAR_OFFSET - 1) / DISTANCES | 0;
  return moveToFront(recentOffsets, rank, recentOffsets[rank] + 4 * ((code - FAR_OFFSET - 1) % DISTANCES - MAX_WORDS));
}

/** 0 and 1 announce a far address, and 1 makes it the base. Other codes are zigzag distances from the base. @param {State} state */
function readAddress(state) {
  const code = state.addresses.read();
  if (code === 0) return state.farAddresses.read();
  return (state.lastAddress = code === 1 ? state.farAddresses.read() : state.lastAddress + ((code >> 1) - 1 ^ -(code & 1)));
}

/** @param {State} state @param {Cursor} out @param {number} end */
function decodeFunction(state, out, end) {
  const { ops, gets, sets, labels, calls, constants, recentLocals } = state;
  while (out.at < end) {
    const op = ops.readByte();
    if (op < Token.recentGet || op > Token.literal) {
      out.writeByte(op);
      if (op > Op.i64Const) continue;
      if (op >= Op.firstLoad && op <= Op.lastStore) {
        out.writeByte(ALIGNMENTS[op - Op.firstLoad]);
        out.write(readOffset(state));
      } else if (op >= Op.localGet && op <= Op.localTee) {
        const rank = (op === Op.localGet ? gets : sets).read();
        out.write(moveToFront(recentLocals, Math.min(rank, RECENT_LOCALS - 1), rank < RECENT_LOCALS ? recentLocals[rank] : rank - RECENT_LOCALS));
      } else if (op === Op.call) out.write(calls.readByte() << 8 | calls.readByte());
      else if (op >= Op.i32Const || op === Op.br || op === Op.brIf) out.copy(op >= Op.i32Const ? constants : labels);
    } else if (op < Token.alignment) {
      out.writeByte(Op.localGet);
      out.write(moveToFront(recentLocals, op - Token.recentGet, recentLocals[op - Token.recentGet]));
    } else if (op < Token.emptyBlock) {
      out.writeByte(ops.readByte());
      out.writeByte(op - Token.alignment);
      out.write(readOffset(state));
    } else if (op === Token.emptyBlock) {
      out.writeByte(Op.block);
      out.writeByte(Op.noResult);
    } else if (op === Token.literal) out.writeByte(ops.readByte());
    else {
      out.writeByte(Op.i32Const);
      out.write(op === Token.address ? readAddress(state) : readOffset(state), 63);
      if (op === Token.addOffset) out.writeByte(Op.i32Add);
    }
  }
}

/** Restores the module byte for byte. @param {Uint8Array<ArrayBuffer>} packed @param {(bytes: Uint8Array) => Uint8Array} decompress */
export function unpack(packed, decompress) {
  const input = new Cursor(packed);
  const state = newState(() => /** @type {Uint8Array<ArrayBuffer>} */ (decompress(input.readBytes())));
  const { layout, rest } = state;
  const [start, length, count] = [layout.read(), layout.read(), layout.read()];
  const out = new Cursor(new Uint8Array(rest.bytes.length + length), start);
  out.bytes.set(rest.bytes.subarray(0, start));
  out.bytes.set(rest.bytes.subarray(start), start + length);
  const bodies = Array.from({ length: count }, () => {
    const size = layout.read();
    out.write(size);
    return { start: out.at, end: out.at += size };
  });
  for (let index = 0; index < count; index++) {
    const body = bodies[layout.read()];
    out.at = body.start;
    decodeFunction(state, out, body.end);
  }
  return out.bytes;
}
