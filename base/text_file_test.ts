import { deepStrictEqual as equal, throws } from "node:assert/strict";
import { prng } from "./prng.ts";
import { decodeTextFile, TextFileError } from "./text_file.ts";

const utf16 = (text: string, littleEndian: boolean) => {
  const bytes = new Uint8Array(text.length * 2);
  const view = new DataView(bytes.buffer);
  for (let i = 0; i < text.length; i++) view.setUint16(i * 2, text.charCodeAt(i), littleEndian);
  return bytes;
};

Deno.test("decodeTextFile() reads the same text from every supported encoding", () => {
  const text = "name: café\nworkers: 3\n";
  const windows = text.replaceAll("\n", "\r\n");
  const saved = {
    plain: new TextEncoder().encode(text),
    mark: new TextEncoder().encode(`\ufeff${text}`),
    "CR LF": new TextEncoder().encode(windows),
    CR: new TextEncoder().encode(text.replaceAll("\n", "\r")),
    "UTF-16 LE": utf16(`\ufeff${windows}`, true),
    "UTF-16 BE": utf16(`\ufeff${windows}`, false),
    "UTF-16 LE without a mark": utf16(windows, true),
    "UTF-16 BE without a mark": utf16(windows, false),
  };
  for (const [how, bytes] of Object.entries(saved)) equal(decodeTextFile(bytes), text, how);
  equal(decodeTextFile(new Uint8Array()), "");
});

Deno.test("decodeTextFile() rejects ambiguous or invalid text, with the line and a fix", () => {
  const cases: [number[] | Uint8Array, RegExp][] = [
    [[0x61, 0x0d, 0x0a, 0x0d, 0x0a, 0x63, 0xe9, 0x0a], /: line 3: not in UTF-8 \(byte E9\): save the file as UTF-8$/],
    [[0xef, 0xbf, 0xbd, 0x0a, 0xef, 0xbf, 0xbd, 0xe9], /: line 2: not in UTF-8 \(byte E9\)/],
    [[0x61, 0x0a, 0x62, 0x00, 0x0a], /: line 2: a zero byte/],
    [[0x1f, 0x8b, 8, 0], /: it is compressed/],
    [[0xff, 0xfe, 0, 0, 0x61, 0, 0, 0], /UTF-32/],
    [[0xff, 0xfe, 0x61], /UTF-16 and damaged/],
    [[0x61, 0xc3], /: line 1: not in UTF-8/], // cut within a letter
  ];
  for (const [bytes, says] of cases) throws(() => decodeTextFile(Uint8Array.from(bytes)), says);
});

Deno.test("decodeTextFile() returns text or throws TextFileError for any bytes, and is idempotent", () => {
  const random = prng(7);
  for (let run = 0; run < 500; run++) {
    const bytes = Uint8Array.from({ length: random.int(40) }, () => random.int(random.int(4) === 0 ? 256 : 128));
    let text: string;
    try {
      text = decodeTextFile(bytes);
    } catch (error) {
      if (!(error instanceof TextFileError)) throw error;
      continue;
    }
    equal(decodeTextFile(new TextEncoder().encode(text)), text);
  }
});
