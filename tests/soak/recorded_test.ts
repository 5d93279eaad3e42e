import { allCases } from "../recorded/cases.ts";
import { testCases } from "../recorded/compare.ts";
import { isQuick } from "../recorded/quick_cases.ts";

testCases(allCases().filter((each) => !isQuick(each)));
