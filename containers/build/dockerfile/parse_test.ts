import { deepStrictEqual as deepEqual, ok, strictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { BuildError } from "../errors.ts";
import { parseDockerfile } from "./parse.ts";
import type { Instruction } from "./types.ts";

/** Returns the instructions of a Dockerfile with one stage. */
function instructions(text: string): readonly Instruction[] {
  return parseDockerfile(`FROM scratch\n${text}`).stages[0]?.instructions ?? [];
}

function commandIn(text: string): unknown {
  const [found] = instructions(text);
  return found !== undefined && "command" in found ? found.command : null;
}

Deno.test("parseDockerfile joins lines, and passes over comments and empty lines between them", () => {
  const text = 'RUN one && \\\n  # said between\n\n  two \\ \n && three\\\\\nCMD ["a", \\\n "b"]';
  deepEqual(instructions(text).map(({ line, text }) => [line, text]), [
    [2, "RUN one &&   two  && three\\\\"],
    [7, 'CMD ["a",  "b"]'],
  ]);
});

Deno.test("parseDockerfile reads parser directives only at the top of the file", () => {
  const text = "# syntax=docker/dockerfile:1\n# escape=`\nFROM scratch\nRUN a `\n  b\nRUN c:\\\nRUN d";
  const { escape, stages } = parseDockerfile(text);
  equal(escape, "`");
  deepEqual(stages[0]?.instructions.map((each) => each.text), ["RUN a   b", "RUN c:\\", "RUN d"]);
  equal(parseDockerfile("# a comment\n# escape=`\nFROM scratch").escape, "\\");
  throws(() => parseDockerfile("# escape=x\nFROM scratch"), /line 1: .*neither/);
});

Deno.test("parseDockerfile treats a JSON array as exec form, and anything else as shell form", () => {
  deepEqual(commandIn('CMD ["node", "a b"]'), { kind: "exec", argv: ["node", "a b"] });
  deepEqual(commandIn("CMD node  'a b'"), { kind: "shell", text: "node  'a b'" });
  const { notes } = parseDockerfile("FROM scratch\nCMD ['node']");
  deepEqual(notes.length, 1, "this is no JSON, which nobody means");
});

Deno.test("parseDockerfile reads heredocs up to their delimiter line", () => {
  const [copy, run] = instructions(
    'COPY <<a <<-"b" /x/\n$X # no comment\na\n\tb c\n\tb\nRUN cat <<EOF | sh\nid \\\nEOF\n',
  );
  deepEqual(copy?.kind === "copy" && copy.heredocs, [
    { name: "a", content: "$X # no comment\n", chomp: false, expand: true },
    { name: "b", content: "\tb c\n", chomp: true, expand: false },
  ]);
  deepEqual(run?.kind === "run" && run.heredocs.map(({ content }) => content), ["id \\\n"]);
  deepEqual(commandIn("RUN echo $((1 << 3)) <<< x"), { kind: "shell", text: "echo $((1 << 3)) <<< x" });
  const [spaced] = instructions("RUN cat << 'EOF' >x\nid\nEOF\n");
  deepEqual(spaced?.kind === "run" && spaced.heredocs, [{ name: "EOF", content: "id\n", chomp: false, expand: false }]);
  throws(() => instructions("RUN <<EOF\nid\n"), /line 2: the text of <<EOF never ends/);
});

Deno.test("parseDockerfile reports the line of rejected syntax, and suggests a replacement", () => {
  const refused: Readonly<Record<string, RegExp>> = {
    "ONBUILD ONBUILD RUN id": /line 3: ONBUILD ONBUILD RUN id: ONBUILD cannot wait for that/,
    "ONBUILD COPY a": /line 3: ONBUILD COPY a: COPY takes what to copy, and where to/,
    "COPY --from build a b": /line 3: --from has no value/,
    'CMD ["sleep", 1]': /line 3: CMD takes a list of strings/,
    "COPY --nothing a b": /line 3: COPY --nothing is not supported/,
    "COPY a": /line 3: COPY takes what to copy, and where to/,
    "FORM x": /line 3: FORM is no instruction: there are ADD/,
    "FROM a b": /line 3: FROM takes an image/,
    "ENV A=1 B": /line 3: B has no = /,
    "SHELL sh -c": /line 3: SHELL takes a list/,
    "HEALTHCHECK --interval=soon CMD id": /line 3: --interval=soon is not a duration/,
  };
  for (const [text, message] of Object.entries(refused)) throws(() => instructions(`\n${text}`), message, text);
  throws(() => parseDockerfile("RUN id"), /line 1: RUN comes before the first FROM/);
  throws(() => parseDockerfile("# nothing"), /has no FROM/);
});

Deno.test("parseDockerfile recovers each instruction despite arbitrary line continuations and comments", () => {
  const word = fc.stringMatching(/^[a-z0-9./:]{1,8}$/);
  const instruction = fc.record({
    keyword: fc.constantFrom("RUN", "CMD", "USER", "VOLUME"),
    words: fc.array(word, { minLength: 1, maxLength: 6 }),
  });
  const gap = fc.constantFrom(" ", " \\\n", " \\ \t\n# said between\n", " \\\r\n\n  ");
  fc.assert(
    fc.property(fc.array(instruction, { maxLength: 6 }), fc.infiniteStream(gap), (all, gaps) => {
      const text = all.map(({ keyword, words }) => {
        return [keyword, ...words].reduce((line, word) => `${line}${gaps.next().value}${word}`);
      });
      const squeezed = (line: string) => line.replaceAll(/\s+/g, " ").trim();
      const found = instructions(text.join("\n\n")).map((each) => squeezed(each.text));
      deepEqual(found, all.map(({ keyword, words }) => squeezed(`${keyword} ${words.join(" ")}`)));
    }),
    { seed: 11, numRuns: 300 },
  );
});

Deno.test("parseDockerfile errors name an existing line, for any input", () => {
  const piece = fc.constantFrom(
    "FROM a",
    "\n",
    "RUN ",
    "COPY ",
    "<<EOF",
    "\nEOF\n",
    "\\",
    "--",
    "=",
    '"',
    "'",
    "[",
    "]",
    "$",
    "{",
    "#",
    " ",
    "ENV",
  );
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      const text = pieces.join("");
      try {
        parseDockerfile(text);
      } catch (error) {
        ok(error instanceof BuildError && error.line <= text.split("\n").length, String(error));
      }
    }),
    { seed: 12, numRuns: 1000 },
  );
});

Deno.test("parseDockerfile() refuses more than 1 MiB", () => {
  throws(() => parseDockerfile(`FROM scratch\nENV A=${"a".repeat(2 ** 20)}`), /larger than 1 MiB/);
});
