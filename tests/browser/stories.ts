/**
 * Plays the stories against the dashboard at LINK, with KUBECTL as the witness. `--foreign`: it is not a cluster of ours.
 * `--hub`: it is the hub of a federation.
 */
import { anyCluster } from "./any_cluster.ts";
import { given, launch } from "./browser.ts";
import { federation } from "./federation.ts";
import { ownCluster } from "./own_cluster.ts";
import { Visitor } from "./visitor.ts";

const stories = Deno.args.includes("--hub")
  ? federation
  : Deno.args.includes("--foreign")
  ? anyCluster
  : { ...anyCluster, ...ownCluster };
await using browser = await launch();
await using admin = await Visitor.at(given("LINK"), browser);
for (const [title, story] of Object.entries(stories)) {
  console.log(`${Math.round(performance.now() / 1000)} s: ${title}`);
  try {
    await story(admin);
  } catch (error) {
    console.error(error, `\nThe administrator's page:\n${await admin.page.locator("main").innerText()}`);
    Deno.exitCode = 1;
    break;
  }
}
