import { testWith } from "../../platform/deno/test_tools.ts";
import { findKubectl, succeeded, TestHome } from "../e2e/harness.ts";
import { chromium, inBrowser, serveDashboard } from "./browser.ts";
import { startUpstream, upstreamPrograms } from "./upstream.ts";

/** The dashboard in a real browser. What is done there is in tests/browser. */

const browser = chromium ?? "chromium";

testWith([browser], "cluster dashboard shows and changes a live cluster", async () => {
  await using test = await TestHome.make();
  await test.clusterOk("up", "--workers", "1", "--addons", "dashboard", "--wait", "150s");
  await using dashboard = await serveDashboard([], test.env);
  const env = { ...test.env, LINK: dashboard.link, KUBECTL: await findKubectl() };
  succeeded(await inBrowser(["stories.ts"], env));
});

testWith([browser, ...upstreamPrograms()], "cluster dashboard --kubeconfig works with kube-apiserver", async () => {
  await using upstream = await startUpstream();
  await using dashboard = await serveDashboard(["--kubeconfig", upstream.kubeconfig], {});
  const env = { KUBECONFIG: upstream.kubeconfig, LINK: dashboard.link, KUBECTL: await findKubectl() };
  succeeded(await inBrowser(["stories.ts", "--foreign"], env));
});

testWith([browser], "cluster dashboard shows a federation's failover", async () => {
  await using test = await TestHome.make();
  await test.clusterOk("federation", "up", "--members", "2", "--runtime", "hollow");
  await using dashboard = await serveDashboard(["--name", "hub"], test.env);
  const env = { ...test.env, LINK: dashboard.link, KUBECTL: await findKubectl() };
  succeeded(await inBrowser(["stories.ts", "--hub"], env));
});
