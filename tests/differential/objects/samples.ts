import { parseAllDocuments } from "yaml";
import { getPath, type Json, text } from "../../../api/json_value.ts";
import { apiVersionOf, type ResourceInfo, served } from "../../../api/resources.ts";

/** A valid object. Together, a kind's samples use all of its fields. */
export interface Sample {
  readonly info: ResourceInfo;
  readonly name: string;
  readonly namespace: string;
  readonly object: Json;
}

const directory = new URL("samples/", import.meta.url);
/** This file has the objects that the samples refer to. They are created first, and not mutated. */
const fixtureFile = "fixtures.yaml";

export function loadFixtures(): Sample[] {
  return readFile(fixtureFile);
}

export function loadSamples(): Sample[] {
  return [...Deno.readDirSync(directory)].map(({ name }) => name).filter((name) => name !== fixtureFile).sort()
    .flatMap(readFile);
}

function readFile(file: string): Sample[] {
  return parseAllDocuments(Deno.readTextFileSync(new URL(file, directory))).map((document) => {
    const [error] = document.errors;
    if (error !== undefined) throw new Error(`${file}: ${error.message}`);
    // Through JSON, so that YAML's aliases become copies.
    const object: Json = JSON.parse(JSON.stringify(document.toJS()));
    const info = served.find((each) => each.kind === object.kind && apiVersionOf(each) === object.apiVersion);
    if (info === undefined) throw new Error(`${file}: ${object.apiVersion} ${object.kind} is not served`);
    const namespace = text(getPath(object, "metadata", "namespace")) || "objects";
    return { info, name: text(getPath(object, "metadata", "name")), namespace, object };
  });
}
