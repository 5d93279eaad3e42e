import assert from "node:assert/strict";
import { openFileTree } from "./file_tree.ts";
import { skipIf } from "./test_tools.ts";

const nobody = 65_534;

function canBeAnotherUser(): boolean {
  if (Deno.build.os !== "linux") return false;
  const tree = openFileTree("/");
  tree.close();
  return tree.keepsOwners;
}

Deno.test({
  ...skipIf(canBeAnotherUser() ? null : "needs root on Linux", "a link that may not be removed is not followed"),
  fn() {
    using stack = new DisposableStack();
    const root = stack.adopt(Deno.makeTempDirSync(), (path) => Deno.removeSync(path, { recursive: true }));
    Deno.mkdirSync(`${root}/target`);
    Deno.writeTextFileSync(`${root}/target/file`, "");
    Deno.symlinkSync("target", `${root}/link`);
    Deno.chmodSync(`${root}/target`, 0o777);
    // The sticky bit protects root's link from another user.
    Deno.chmodSync(root, 0o1777);
    const tree = stack.adopt(openFileTree(root), (each) => each.close());
    const library = Deno.dlopen("libc.so.6", { setfsuid: { parameters: ["u32"], result: "i32" } });
    stack.defer(() => library.close());
    library.symbols.setfsuid(nobody);
    stack.defer(() => void library.symbols.setfsuid(0));
    assert.throws(() => tree.remove("link"), /operation not permitted/);
    assert.deepEqual(tree.list("target"), ["file"]);
  },
});
