/** redlock 4 has no type declarations. These cover what the tests use. */
declare module "redlock-4" {
  import type { Redis } from "ioredis";

  export default class Redlock {
    constructor(clients: Iterable<Redis>, settings?: object);
  }
}
