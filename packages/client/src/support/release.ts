import { version } from "../../package.json";

/** The version of this copy of the SDK. */
export const RELEASE: string = version;
