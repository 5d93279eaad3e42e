import assert from "node:assert/strict";
import { kubectl, markup, type Stories, type Visitor } from "./visitor.ts";

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: eggs.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Egg, plural: eggs }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
      additionalPrinterColumns: [{ name: Shell, type: string, jsonPath: .spec.shell }]
---
{ apiVersion: v1, kind: Secret, metadata: { name: hidden }, stringData: { word: open-sesame } }
`;

const egg = `{ apiVersion: example.com/v1, kind: Egg, metadata: { name: first },
  spec: { shell: "${markup}", cells: 9007199254740993 } }`;

async function create(visitor: Visitor, yaml: string, name: string): Promise<void> {
  await visitor.click("New");
  await visitor.find("textbox", "YAML").press("ControlOrMeta+a");
  await visitor.page.keyboard.insertText(yaml);
  await visitor.click("Create");
  await visitor.find("heading", name).waitFor();
}

/** These stories need nothing but an apiserver. */
export const anyCluster: Stories = {
  async "the link signs in, and its key leaves the address"(admin) {
    await admin.sees("0 cordoned");
    assert.doesNotMatch(admin.page.url(), /key/);
  },

  async "a list follows the cluster, and is filtered"(admin) {
    kubectl("create configmap doomed");
    await admin.click("ConfigMaps", "link");
    await admin.sees("doomed");
    kubectl("create configmap notes --from-literal=mine=a --from-literal=theirs=a", `--from-literal=html=${markup}`);
    kubectl("annotate configmap notes", `note=${markup}`);
    await admin.sees("notes");
    await admin.page.getByRole("searchbox").fill("NOTES default");
    await admin.sees("1–1 of 1");
    await admin.click("notes", "link");
    await admin.sees(`note=${markup}`);
    await admin.audit();
  },

  async "an edit is validated, and a conflict loses nobody's change"(admin) {
    await admin.click("YAML", "link");
    await admin.click("Edit");
    await admin.append("kind: ConfigMap", "\ncolour: red");
    await admin.sees('unknown field "colour"');
    await admin.click("Cancel");
    await admin.click("Edit");
    await admin.append("mine: a", "b");
    await admin.sees("The API server accepts this");
    await admin.sees("mine: a", admin.page.locator(".cm-deletedChunk"));
    kubectl('patch configmap notes -p {"data":{"theirs":"c"}}');
    await admin.click("Save");
    await admin.sees("somebody else changed this");
    const stored = () => kubectl("get configmap notes -o jsonpath={.data.mine},{.data.theirs}");
    assert.equal(stored(), "a,c");
    await admin.audit();
    await admin.click("Save");
    await admin.find("button", "Edit").waitFor();
    assert.equal(stored(), "ab,c");
  },

  async "the keyboard finds an object; deleted, it is still in the past"(admin) {
    const revision = kubectl("get configmap doomed -o jsonpath={.metadata.resourceVersion}");
    await admin.page.keyboard.press("/");
    await admin.find("combobox", "A kind or a name").pressSequentially("doom");
    await admin.find("option", /doomed/).waitFor();
    await admin.page.keyboard.press("Enter");
    await admin.find("heading", "doomed").waitFor();
    await admin.click("Delete");
    await admin.confirm("Delete");
    await admin.find("link", "notes").waitFor();
    assert.equal(kubectl("get configmap doomed --ignore-not-found"), "");
    await admin.click("Time travel");
    await admin.find("slider", "Revision").fill(revision);
    await admin.find("link", "notes").waitFor({ state: "detached" });
    await admin.click("doomed", "link");
    await admin.sees("UID");
    assert.equal(await admin.find("button", "Delete").count(), 0);
    await admin.click("Time travel");
    await admin.sees("There is no such ConfigMap");
  },

  async "a new definition gets its place, its columns and exact numbers"(admin) {
    await create(admin, definition, "eggs.example.com");
    await admin.find("link", "Eggs").waitFor();
    await create(admin, egg, "first");
    assert.equal(kubectl("get --raw /apis/example.com/v1/eggs").includes("9007199254740993"), true);
    await admin.click("Eggs", "link");
    await admin.find("cell", markup).waitFor();
    await admin.audit();
    await admin.go("secrets?namespace=default&name=hidden");
    await admin.page.locator("summary", { hasText: "word" }).click();
    await admin.sees("open-sesame");
  },

  async "a Deployment is scaled and restarted"(admin) {
    kubectl("create deployment web --replicas=0 --image=sauropod.dev/host:1 -- sleep 600");
    await admin.go("deployments.apps?namespace=default&name=web");
    await admin.click("Scale");
    await admin.find("spinbutton", "Replicas").fill("2");
    await admin.confirm("Scale");
    assert.equal(kubectl("get deployment web -o jsonpath={.spec.replicas}"), "2");
    await admin.click("Restart");
    await admin.confirm("Restart");
    assert.match(kubectl("get deployment web -o jsonpath={.spec.template.metadata}"), /restartedAt/);
  },

  async "a token's user sees and does what their role allows"(admin) {
    kubectl("create serviceaccount reader");
    kubectl("create role reader --verb=get,list,watch --resource=configmaps");
    kubectl("create rolebinding reader --role=reader --serviceaccount=default:reader");
    await using reader = await admin.stranger();
    await reader.signIn("wrong");
    await reader.sees("Unauthorized");
    await reader.audit();
    await reader.signIn(kubectl("create token reader"));
    await reader.click("ConfigMaps", "link");
    assert.equal(await reader.find("link", "Secrets").count(), 0);
    await reader.click("notes", "link");
    await reader.sees('cannot list resource "events"');
    assert.equal(await reader.find("button", "Delete").count(), 0);
    assert.equal(await reader.tries("DELETE", "k8s/api/v1/namespaces/default/configmaps/notes"), 403);
    await reader.go("secrets");
    await reader.sees('cannot list resource "secrets"');
    await reader.click("Sign out");
    await reader.find("button", "Sign in").waitFor();
  },
};
