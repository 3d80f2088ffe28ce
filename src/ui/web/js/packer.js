// Encodes a module in the format of code-streams.js, and prints its size and the result in Base64:
// `node packer.js MODULE BROTLI_LEVEL`.
//
// Invariant: any bytes survive. What is not understood passes through `ops`, and only compresses worse.
import { readFileSync } from "node:fs";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import {
  ALIGNMENTS, Cursor, DISTANCES, FAR_OFFSET, MAX_WORDS, Op, RECENT_LOCALS, RECENT_OFFSETS, STREAMS, Token, moveToFront, newState, unpack,
} from "./code-streams.js";

/** @typedef {import("./code-streams.js").State & { seenAddresses: Set<number> }} State */

const Section = { custom: 0, imports: 2, code: 10 };
const FUNCTION_NAMES = 1;
/** Static data begins above the stack, whose size .ci/web-engine sets. */
const [FIRST_ADDRESS, LAST_ADDRESS] = [8 << 20, 15 << 20];
const NEAR_ADDRESS = 4096;
const scratch = new Cursor(new Uint8Array(8));

/** Reads a number if the decoder would write the same bytes for it, and gives -1 otherwise. @param {Cursor} code */
function readCanonical(code, maxLastByte = 127) {
  const start = code.at;
  const value = code.read();
  scratch.at = 0;
  scratch.write(value, maxLastByte);
  return scratch.at === code.at - start && scratch.at < 5 && code.at <= code.bytes.length ? value : -1;
}

/** @param {State} state @param {number} op @param {number} local */
function writeLocal({ ops, gets, sets, recentLocals }, op, local) {
  const rank = recentLocals.indexOf(local);
  moveToFront(recentLocals, rank < 0 ? RECENT_LOCALS - 1 : rank, local);
  if (op === Op.localGet && rank >= 0 && rank < Token.alignment - Token.recentGet) return ops.writeByte(Token.recentGet + rank);
  ops.writeByte(op);
  (op === Op.localGet ? gets : sets).write(rank < 0 ? RECENT_LOCALS + local : rank);
}

/** @param {State} state @param {number} op @param {number} offset */
function writeOffset({ ops, offsets, farOffsets, recentOffsets }, op, offset) {
  ops.writeByte(op);
  if (offset < FAR_OFFSET) return offsets.writeByte(offset);
  const rank = recentOffsets.findIndex((recent) => (offset - recent) % 4 === 0 && Math.abs(offset - recent) <= 4 * MAX_WORDS);
  offsets.writeByte(rank < 0 ? FAR_OFFSET : FAR_OFFSET + 1 + rank * DISTANCES + (offset - recentOffsets[rank]) / 4 + MAX_WORDS);
  if (rank < 0) farOffsets.write(offset);
  moveToFront(recentOffsets, rank < 0 ? RECENT_OFFSETS - 1 : rank, offset);
}

/** A function's own data lies together, and data that it shares with earlier ones anywhere. @param {State} state @param {number} address */
function writeAddress(state, address) {
  const distance = address - state.lastAddress;
  const code = Math.abs(distance) < NEAR_ADDRESS ? (distance << 1 ^ distance >> 31) + 2 : Number(!state.seenAddresses.has(address));
  state.ops.writeByte(Token.address);
  state.addresses.write(code);
  if (code < 2) state.farAddresses.write(address);
  if (code > 0) state.lastAddress = address;
  state.seenAddresses.add(address);
}

/** Returns false, without writing, if the first byte has to be escaped. @param {State} state @param {Cursor} code */
function encodeInstruction(state, code) {
  const op = code.readByte();
  const operand = code.at;
  if (op >= Op.firstLoad && op <= Op.lastStore) {
    const [alignment, offset] = [code.readByte(), readCanonical(code)];
    if (offset < 0 || alignment >= Token.emptyBlock - Token.alignment) return false;
    if (alignment !== ALIGNMENTS[op - Op.firstLoad]) state.ops.writeByte(Token.alignment + alignment);
    writeOffset(state, op, offset);
  } else if (op >= Op.localGet && op <= Op.localTee) {
    const local = readCanonical(code);
    if (local < 0) return false;
    writeLocal(state, op, local);
  } else if (op === Op.call) {
    const callee = readCanonical(code);
    if (callee < 0 || callee > 0xffff) return false;
    state.ops.writeByte(op);
    state.calls.writeByte(callee >> 8);
    state.calls.writeByte(callee);
  } else if (op === Op.i32Const || op === Op.i64Const || op === Op.br || op === Op.brIf) {
    const value = readCanonical(code, 63);
    if (code.at > code.bytes.length) return false;
    if (op === Op.i32Const && value >= FIRST_ADDRESS && value < LAST_ADDRESS) writeAddress(state, value);
    else if (op === Op.i32Const && value >= 0 && code.bytes[code.at] === Op.i32Add) {
      writeOffset(state, Token.addOffset, value);
      code.at++;
    } else {
      state.ops.writeByte(op);
      (op >= Op.i32Const ? state.constants : state.labels).copy(new Cursor(code.bytes, operand));
    }
  } else if (op === Op.block && code.bytes[operand] === Op.noResult) {
    state.ops.writeByte(Token.emptyBlock);
    code.at++;
  } else if (op >= Token.recentGet && op <= Token.literal) return false;
  else state.ops.writeByte(op);
  return true;
}

/** Takes the name section out of a module, and finds its code. @param {Uint8Array<ArrayBuffer>} bytes */
function parse(bytes) {
  const kept = [bytes.subarray(0, 8)];
  /** @type {string[]} */
  const names = [];
  let [imports, codeStart] = [0, 0];
  for (const input = new Cursor(bytes, 8); input.at < bytes.length;) {
    const [start, id, section] = [input.at, input.readByte(), new Cursor(input.readBytes())];
    if (id === Section.custom && Buffer.from(section.readBytes()).toString() === "name") {
      while (section.at < section.bytes.length) {
        const [kind, list] = [section.readByte(), new Cursor(section.readBytes())];
        for (let left = kind === FUNCTION_NAMES ? list.read() : 0; left > 0; left--) names[list.read()] = Buffer.from(list.readBytes()).toString();
      }
      continue;
    }
    kept.push(bytes.subarray(start, input.at));
    if (id === Section.imports) imports = section.read();
    if (id === Section.code) codeStart = kept.reduce((sum, part) => sum + part.length, 0) - section.bytes.length;
  }
  return { module: new Uint8Array(Buffer.concat(kept)), names: names.slice(imports), codeStart };
}

/** Brings together the instances of a generic function, and the functions of one of our modules. @param {string} name */
const sortKey = (name) => name.replace(/::h[0-9a-f]{16}.*/, "").replace(/^<(?=prova(?!.* as (core|serde)))/, "");

/** @param {ReturnType<typeof parse>} parsed */
function split({ module, names, codeStart }) {
  const state = { ...newState(() => new Uint8Array(2 * module.length)), seenAddresses: new Set() };
  const input = new Cursor(module, codeStart);
  const [count, start] = [input.read(), input.at];
  const bodies = Array.from({ length: count }, (_, index) => ({ index, name: sortKey(names[index] ?? ""), code: new Cursor(input.readBytes()) }));
  const rest = Buffer.concat([module.subarray(0, start), module.subarray(input.at)]);
  state.rest = new Cursor(new Uint8Array(rest), rest.length);
  for (const number of [start, input.at - start, count, ...bodies.map(({ code }) => code.bytes.length)]) state.layout.write(number);
  bodies.sort((one, other) => Number(one.name > other.name) - Number(one.name < other.name));
  for (const { index, code } of bodies) {
    state.layout.write(index);
    for (let at = 0; at < code.bytes.length; at = code.at) {
      if (encodeInstruction(state, code)) continue;
      code.at = at;
      state.ops.writeByte(Token.literal);
      state.ops.writeByte(code.readByte());
    }
  }
  return STREAMS.map((name) => state[name].bytes.subarray(0, state[name].at));
}

const parsed = parse(new Uint8Array(readFileSync(process.argv[2])));
const params = { [constants.BROTLI_PARAM_QUALITY]: Number(process.argv[3]), [constants.BROTLI_PARAM_LGWIN]: 23 };
const packed = Buffer.concat(split(parsed).flatMap((stream) => {
  const compressed = brotliCompressSync(stream, { params });
  scratch.at = 0;
  scratch.write(compressed.length);
  return [scratch.bytes.slice(0, scratch.at), compressed];
}));
if (Buffer.compare(unpack(new Uint8Array(packed), brotliDecompressSync), parsed.module) !== 0) throw new Error("the packed module does not unpack to the same bytes");
process.stdout.write(`${parsed.module.length} ${packed.toString("base64")}`);
