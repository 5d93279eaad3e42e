import assert from "node:assert/strict";
import { isUnfinished } from "./typed_lines.ts";

Deno.test("a command of several lines is unfinished until its last one", () => {
  const commands = [
    ["cat <<'EOF' | kubectl apply -f -", "a: |", "", "EOF"],
    ["kubectl get \\", "pods |", "grep do"],
    ["for i in 1 2; do", "if true; then", "echo done", "fi", "done"],
    ["cat <<<word"],
    ["sh -c '", "echo a", "'"],
    ["echo it\\'s $# # it's"],
    ["cat <<END", "it's", "END"],
    ['echo "a << b"; for i in 1; do sleep 1 & done'],
    ["cat <<END-X", "END-X"],
  ];
  for (const lines of commands) {
    const unfinished = lines.map((_, i) => isUnfinished(lines.slice(0, i + 1).join("\n")));
    assert.deepEqual(unfinished, lines.map((_, i) => i < lines.length - 1), lines.join("\n"));
  }
});
