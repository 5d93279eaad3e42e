/** The parts of the survey that the demo uses. */
export { applicationOf, type SurveyedService } from "./input/application.ts";
export { plainCluster } from "./of_files.ts";
