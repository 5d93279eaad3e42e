import { kubectl, markup, type Stories, type Visitor } from "./visitor.ts";

/** Waits until the Deployment's row has these words, cell by cell. */
function seesShares({ page }: Visitor, cells: RegExp): Promise<void> {
  return page.getByRole("row", { name: new RegExp(`^Deployment hello default ${cells.source}`) }).waitFor();
}

/** On a hub with two members. */
export const federation: Stories = {
  async "the page shows the members, and each one's replicas"(admin) {
    kubectl("apply -f ../../examples/federation.yaml");
    await admin.click("Federation", "link");
    await admin.sees(/zone-b · 1 of 1 nodes ready/, admin.find("group", "member2"));
    await seesShares(admin, /3 \/ 3 3 \/ 3/);
    await admin.audit();
  },

  async "a failover and the failback are shown as they happen"(admin) {
    const endpoint = kubectl("get cluster member2 -o jsonpath={.spec.apiEndpoint}");
    const patch = (spec: object) => kubectl("patch cluster member2 --type=merge -p", JSON.stringify({ spec }));
    patch({ apiEndpoint: "https://127.0.0.1:1", zones: [markup] });
    await admin.sees("NotReady", admin.find("group", "member2"));
    await admin.sees(markup);
    await seesShares(admin, /6 \/ 6/);
    await admin.sees("Cluster member2", admin.find("region", "Latest events"));
    await admin.audit();
    patch({ apiEndpoint: endpoint });
    await seesShares(admin, /3 \/ 3 3 \/ 3/);
  },
};
