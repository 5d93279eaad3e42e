/**
 * Prepares a browser's worker for the simulator. `buildWorker` makes the worker load this before anything else.
 *
 * Browsers differ in how many microtasks a stream takes, and that decides the order in which components act. So all of
 * them get the same streams, and the same requests and responses.
 */
import "./polyfills.ts";
import * as streams from "web-streams-polyfill";
import { SimRequest, SimResponse } from "./fetch_classes.ts";

const { ReadableStream, TransformStream, WritableStream } = streams;

Object.assign(globalThis, {
  ReadableStream,
  TransformStream,
  WritableStream,
  Request: SimRequest,
  Response: SimResponse,
});
