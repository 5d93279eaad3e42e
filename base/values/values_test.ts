import { deepStrictEqual as equal, ok, throws } from "node:assert/strict";
import { type Prng, prng } from "../prng.ts";
import {
  closestSpelling,
  expandFilePath,
  normalizeToAscii,
  parseBoolean,
  parseByteCount,
  parseDurationMs,
  parseFraction,
  parseImageReference,
  parseIntegerBetween,
  parseNameList,
  parseObjectName,
  parsePortNumber,
  parseWholeNumber,
  splitAtNoBreakSpaces,
  toDnsLabel,
  trimSpaceAndQuotes,
  ValueError,
  withPlainDashes,
} from "./mod.ts";

/** Checks the values that a parser accepts, and its message for those that it refuses. */
function check<T>(read: (text: string) => T, taken: Record<string, T>, refused: Record<string, RegExp>): void {
  for (const [text, value] of Object.entries(taken)) equal(read(text), value, text);
  for (const [text, says] of Object.entries(refused)) {
    throws(() => read(text), (error) => error instanceof ValueError && says.test(error.message), `${text}: ${says}`);
  }
}

Deno.test("parseWholeNumber() accepts digits inside spaces or quotes, and suggests plain digits for 0x50, 5,000 or 1e3", () => {
  check(parseWholeNumber, { "3": 3, " 3 ": 3, "\u00a03\u200b": 3, "“3”": 3, "+3": 3, "０３": 3 }, {
    "0x50": /write 80\./,
    "5,000": /write 5000\./,
    "5 000": /write 5000\./,
    "5_000": /write 5000\./,
    "1e3": /write 1000\./,
    "3.0": /write 3\./,
    "2.5": /^Not a whole number\.$/,
    "-1": /Not a whole number/,
    "": /Not a whole number/,
    "three": /^Not a whole number\.$/,
    "99999999999999999999": /Not a whole number/,
  });
  check((text) => parseIntegerBetween(text, 1, 7), { "7": 7 }, { "8": /Between 1 and 7/ });
});

Deno.test("parsePortNumber() accepts only a bare port from 1 to 65535, and suggests it for host:port", () => {
  check(parsePortNumber, { "6443": 6443, "080": 80, " 8080 ": 8080 }, {
    "0x50": /write 80\./,
    "localhost:8080": /write 8080\./,
    ":8080": /write 8080\./,
    "0": /from 1 to 65535/,
    "65536": /from 1 to 65535/,
  });
});

Deno.test("duration() accepts common unit spellings, and rejects ambiguous ones", () => {
  const read = (text: string) => parseDurationMs(text, "s");
  check(read, {
    "90": 90_000,
    "5min": 300_000,
    "1h 30m": 5_400_000,
    "1h30m": 5_400_000,
    "2 Minutes": 120_000,
    "1,5h": 5_400_000,
    "1 hour, 5 secs": 3_605_000,
    "500 ms": 500,
    "1d": 86_400_000,
    "10us": 1,
    "0": 0,
  }, {
    "1,500s": /write 1500s or 1\.500s/,
    "soon": /^Not a duration such as/,
    "5 parsecs": /Not a duration/,
    "1:30": /Not a duration/,
    "-5s": /Not a duration/,
    "": /Not a duration/,
    "999999999999999d": /Longer than/,
  });
  check((text) => parseDurationMs(text), { "0": 0, "5s": 5_000 }, { "90": /write 90s or 90m/ });
});

Deno.test("parseByteCount() takes SI and binary units with either decimal sign", () => {
  check(parseByteCount, {
    "8589934592": 8_589_934_592,
    "8Gi": 8_589_934_592,
    "1,5Gi": 1_610_612_736,
    "1.5 GiB": 1_610_612_736,
    "2 GB": 2_000_000_000,
    "512kB": 512_000,
    "0": 0,
    "7 bytes": 7,
  }, {
    "500m": /write 500M .* 500Mi/,
    "1,500Mi": /write 1500Mi or 1\.500Mi/,
    "1.5": /whole number of bytes/,
    "8 gigs": /Not a size/,
    "-1": /Not a size/,
    "9999999E": /More bytes/,
  });
});

Deno.test("parseFraction(), parseBoolean() and parseNameList() accept common spellings such as 50%, yes and A,B", () => {
  check(parseFraction, { "50%": 0.5, "50 %": 0.5, "0,5": 0.5, ".5": 0.5, "1": 1 }, {
    "0": /Not a share/,
    "50": /Not a share/,
  });
  check(parseBoolean, { "true": true, "Yes": true, "on": true, "0": false }, { "maybe": /Neither true nor false/ });
  equal(parseNameList("A, B;C  D,"), ["A", "B", "C", "D"]);
});

Deno.test("parseObjectName() and parseImageReference() suggest the correct form of a name with capitals", () => {
  check(parseObjectName, { "web ": "web", "a.b-c": "a.b-c" }, {
    "My_Pod": /as my-pod\./,
    "–": /lower-case letters, digits and dashes\.$/,
  });
  check(parseImageReference, { "“nginx:1.27”": "nginx:1.27", "localhost:5000/app": "localhost:5000/app" }, {
    "Nginx:1.27": /write nginx:1\.27\./,
    "my app": /such as nginx:1\.27/,
  });
});

Deno.test("expandFilePath() expands paths like a shell, and suggests the Linux form of a Windows path", () => {
  const context = {
    home: "/home/ann",
    variable: (name: string) => ({ TMP: "/tmp" })[name],
    isWindows: false,
  };
  check((text) => expandFilePath(text, context), {
    "~/a.yaml ": "/home/ann/a.yaml",
    "$TMP/a": "/tmp/a",
    "${TMP}a": "/tmpa",
    "we$ird/$1": "we$ird/$1",
    "“my file.yaml”": "my file.yaml",
    "file:///tmp/my%20file": "/tmp/my file",
    "Report – 2026.yaml": "Report – 2026.yaml",
    "~ann": "~ann",
  }, {
    "C:\\Users\\ann\\a.yaml": /from Linux it is \/mnt\/c\/Users\/ann\/a\.yaml/,
    ".\\a\\b": /write \.\/a\/b/,
    "~\\a": /write ~\/a/,
    "": /empty/,
    "a\0b": /zero byte/,
  });
  equal(expandFilePath("C:\\a", { ...context, isWindows: true }), "C:\\a");
  throws(() => expandFilePath("~/a", { ...context, home: undefined }), /HOME is not set/);
});

Deno.test("closestSpelling() suggests a near match, and nothing for a distant one", () => {
  const words = ["workers", "controlPlanes", "port", "ports", "name"];
  equal(
    ["wrokers", "control-planes", "ControlPlane", "Port", "nmae", "colour"].map((text) => closestSpelling(text, words)),
    [
      "workers",
      "controlPlanes",
      "controlPlanes",
      "port",
      "name",
      null,
    ],
  );
  equal(["My_Cluster", "Café №1", "--"].map((text) => toDnsLabel(text, 40)), ["my-cluster", "cafe-no1", ""]);
});

Deno.test("flags pasted with typographic dashes and no-break spaces are normalized", () => {
  equal(["—workers", "–w", "–-name=x", "–5", "--a", "a–b", "—o=json"].map(withPlainDashes), [
    "--workers",
    "-w",
    "--name=x",
    "–5",
    "--a",
    "a–b",
    "-o=json",
  ]);
  equal(splitAtNoBreakSpaces("--workers\u00a03"), ["--workers", "3"]);
  equal(splitAtNoBreakSpaces("my\u202ffile"), ["my\u202ffile"]);
});

/** A text of letters that readers of values have ideas about. */
function anyText(random: Prng): string {
  const letters = [..."0123456789.,:+-% _xeEkMGimhsdB~$/\\\"'“”„–—\u00a0\u200b\ufeffµ３é\0{}"];
  return Array.from({ length: random.int(12) }, () => letters[random.int(letters.length)] ?? "").join("");
}

Deno.test("every value parser returns a valid value or throws ValueError for any input, wrapped or not", () => {
  const random = prng(11);
  const context = { home: "/h", variable: () => undefined, isWindows: false };
  const readers: Record<string, (text: string) => unknown> = {
    wholeNumber: parseWholeNumber,
    imageReference: parseImageReference,
    objectName: parseObjectName,
    portNumber: parsePortNumber,
    share: parseFraction,
    truth: parseBoolean,
    byteCount: parseByteCount,
    duration: (text) => parseDurationMs(text, "s"),
    filePath: (text) => expandFilePath(text, context),
  };
  const outcome = (read: (text: string) => unknown, text: string) => {
    try {
      return read(text);
    } catch (error) {
      ok(error instanceof ValueError, `${text}: ${error}`);
      return null;
    }
  };
  for (let run = 0; run < 3_000; run++) {
    const text = anyText(random);
    for (const [name, read] of Object.entries(readers)) {
      const value = outcome(read, text);
      if (typeof value === "number") ok(Number.isFinite(value) && value >= 0, `${name} ${JSON.stringify(text)}`);
      if (value !== null) equal(outcome(read, `\u00a0${text} `), value, `${name} ${JSON.stringify(text)}`);
    }
    equal(normalizeToAscii(normalizeToAscii(text)), normalizeToAscii(text), JSON.stringify(text));
    ok(!/^\s|\s$/.test(trimSpaceAndQuotes(text)));
  }
});

Deno.test("numbers, sizes and durations are read as they were written, in every unit", () => {
  const random = prng(3);
  for (let run = 0; run < 300; run++) {
    const count = random.int(1_000_000);
    const parts = [random.int(24), random.int(60), random.int(60)] as const;
    equal(parseWholeNumber(String(count)), count);
    equal(parseByteCount(`${count}Ki`), count * 1024);
    const [h, m, s] = parts;
    equal(parseDurationMs(`${h}h ${m} min${s}s`), ((h * 60 + m) * 60 + s) * 1_000);
  }
});
