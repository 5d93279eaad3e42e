import assert from "node:assert/strict";
import fc from "fast-check";
import type { Secret } from "../../api/gen/types.ts";
import { credentialsFor, loginsOf } from "./pull_credentials.ts";

function secretOf(auths: Record<string, unknown>): Secret {
  return { type: "kubernetes.io/dockerconfigjson", data: { ".dockerconfigjson": btoa(JSON.stringify({ auths })) } };
}

function usersFor(image: string, ...places: string[]): string[] {
  const auths = Object.fromEntries(places.map((place) => [place, { username: place, password: "p" }]));
  return credentialsFor(image, loginsOf(secretOf(auths))).map((each) => each.username);
}

Deno.test("loginsOf() parses dockerconfigjson and dockercfg pull Secrets, and prefers auth over username and password", () => {
  const entry = { username: "u", password: "p", auth: btoa("me:a:b") };
  assert.deepEqual(loginsOf(secretOf({ "https://quay.io/coreos": entry })), [
    { place: "quay.io/coreos", username: "me", password: "a:b" },
  ]);
  const old: Secret = {
    type: "kubernetes.io/dockercfg",
    data: { ".dockercfg": btoa(JSON.stringify({ "https://index.docker.io/v1/": { username: "u", password: "p" } })) },
  };
  assert.deepEqual(loginsOf(old), [{ place: "index.docker.io", username: "u", password: "p" }]);
  assert.deepEqual(loginsOf({ ...old, type: "Opaque" }), []);
  assert.deepEqual(loginsOf({ type: "kubernetes.io/dockerconfigjson", data: { ".dockerconfigjson": "!" } }), []);
});

Deno.test("credentialsFor() returns every pull credential whose registry path matches the image, most specific first", () => {
  const places = ["quay.io", "quay.io/coreos", "gcr.io", "quay.io/other"];
  assert.deepEqual(usersFor("quay.io/coreos/etcd:v3", ...places), ["quay.io/coreos", "quay.io"]);
  assert.deepEqual(usersFor("r.example.com:5000/a", "r.example.com", "r.example.com:5000"), ["r.example.com:5000"]);
});

Deno.test("credentialsFor() matches wildcard registry hosts such as *.gcr.io one DNS label at a time", () => {
  assert.deepEqual(usersFor("eu.gcr.io/p/i", "*.gcr.io", "*.io", "e*.gcr.io", "*.*.io"), [
    "e*.gcr.io",
    "*.gcr.io",
    "*.*.io",
  ]);
  assert.deepEqual(usersFor("a.b.gcr.io/p/i", "*.gcr.io"), []);
});

Deno.test("credentialsFor() uses the Docker Hub credentials for image names without a registry", () => {
  const hub = "https://index.docker.io/v1/";
  assert.deepEqual(usersFor("nginx", hub), [hub]);
  assert.deepEqual(usersFor("docker.io/me/app:1", hub, "docker.io/me"), ["docker.io/me"]);
  assert.deepEqual(usersFor("quay.io/me/app", hub), []);
});

Deno.test("loginsOf() and credentialsFor() never throw on random pull Secret contents and image names", () => {
  fc.assert(fc.property(fc.dictionary(fc.string(), fc.anything()), fc.string(), (auths, image) => {
    const json = JSON.stringify({ auths }, (_, value) => typeof value === "bigint" ? String(value) : value);
    const data = { ".dockerconfigjson": btoa(unescape(encodeURIComponent(json))) };
    credentialsFor(image, loginsOf({ type: "kubernetes.io/dockerconfigjson", data }));
  }));
});

Deno.test("credentialsFor() matches a host label exactly when the equivalent regular expression does", () => {
  fc.assert(
    fc.property(fc.stringMatching(/^[ab*]{1,4}$/), fc.stringMatching(/^[ab]{1,4}$/), (glob, label) => {
      const matches = new RegExp(`^${glob.replaceAll("*", ".*")}$`).test(label);
      assert.equal(usersFor(`${label}.io/i`, `${glob}.io`).length, matches ? 1 : 0);
    }),
    { seed: 1, numRuns: 300 },
  );
});
