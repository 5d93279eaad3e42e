import { deepStrictEqual as equal } from "node:assert/strict";
import { Bash } from "just-bash";
import { copiesInputToFile, enablesTrace, unsupportedSyntax } from "./support.ts";

const bash = new Bash();
const parse = (text: string) => bash.transform(text).ast;

Deno.test("each shell refuses the syntax that the real one lacks, or that the library would run differently", () => {
  const byRefusers = {
    "": [
      ...["echo ${a:-b} ${#a} ${a%b}", "a=1 echo $b", "[ a = a ]", "echo ==", "exec ls", "echo $((1+2)) 2>&1"],
      ...["cat <<EOF\na\nEOF", "ls & wait", "f() { ls; }; ls | cat", "f() { ls; }; f >a", "f() { cd d; }; ls >a"],
      ...["(cd d) >/a 2>&1 <b", "(ls) >a; cd d"],
    ],
    "dash": ["echo ${a:1} ${a/b/c}", "echo $RANDOM", "source f", "[ a == a ]", "ls &>f", "[[ a ]]"],
    "ash dash": ["echo $SECONDS", "echo ${a^^}", "b=1 a+=1", "cat <<<a", "echo {5..10004}", "((i++))", "cat <(ls)"],
    "bash ash dash": [
      ...["echo $!", "b=1 a=(1)", "b=1 a=1 echo $a", "set -e -C", "exec >f", "time ls"],
      ...["echo {5..10005}", "ls | wait", "f() { ls & }", "(ls; cd d) <b >a", "f() { ls; }; g() { cd d; }; g >a"],
    ],
  };
  for (const [refusers, scripts] of Object.entries(byRefusers)) {
    for (const script of scripts) {
      const found = (["bash", "ash", "dash"] as const).filter((each) => unsupportedSyntax(parse(script), each));
      equal(found.join(" "), refusers, script);
    }
  }
});

Deno.test("only a cat that begins a pipeline, reads no file and writes one would read the keyboard", () => {
  const reading = ["ls; cat >f", "cat - >f"];
  const others = ["cat", "ls >f", "cat - a >f", "cat <a >f", "ls | cat >f"];
  equal([...reading, ...others].filter((script) => copiesInputToFile(parse(script))), reading);
});

Deno.test("only set turns on the trace", () => {
  const tracing = ["set -ex", "ls; set -o xtrace"];
  equal([...tracing, "set -e +x", "ls -x"].filter((script) => enablesTrace(parse(script))), tracing);
});
