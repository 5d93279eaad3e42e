import { print } from "../output.ts";
import { defineVerb, type Verb, type VerbGroup } from "../verb.ts";

/** Defines the `completion` verb. @param verbs returns all verbs lazily, because the list includes this one */
export const completion = (verbs: () => readonly (Verb | VerbGroup)[]): Verb =>
  defineVerb({
    name: "completion",
    summary: "print a shell completion script, which also defines a short command for this CLI",
    takes: { shell: { help: "the shell to print the script for", choices: ["bash", "zsh", "fish", "powershell"] } },
    examples: [
      'eval "$(deno task --quiet cluster completion bash)"      # in ~/.bashrc; zsh likewise, in ~/.zshrc',
      "deno task --quiet cluster completion fish | source       # in ~/.config/fish/config.fish",
      "deno task --quiet cluster completion powershell | Out-String | Invoke-Expression      # in $PROFILE",
    ],
    async run({ shell }) {
      const [{ completionScript }, { ownProgram }, { programName }] = await Promise.all([
        import("../completion/mod.ts"),
        import("../../cluster/directory/mod.ts"),
        import("../../cluster/system/mod.ts"),
      ]);
      const { deno, file } = ownProgram;
      const flags = ["run", "--allow-all", "--quiet", "--no-check", `--config=${file("deno.json")}`];
      print(
        completionScript(shell, verbs(), { name: programName, command: [deno, ...flags, file("cluster/main.ts")] }),
      );
    },
  });
