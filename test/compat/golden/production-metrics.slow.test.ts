// @module-tag monitoring
// @module-tag compatibility
// @module-tag needs/cpu
// @module-tag repeat/full

import { expect, test } from "vitest";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { changes, REMEDY } from "./names.ts";
import { productionMetrics } from "./production-metrics.ts";
import { recordedOffers } from "./releases.ts";

const missing = missingOf([conclaveServer]);

test.skipIf(missing !== "")(
  `the metrics of a member with TLS, backups and an audit log are unchanged${missing}`,
  async () => {
    const today = await productionMetrics(conclaveServer.path);
    const recorded = recordedOffers().filter(({ offered }) => offered.productionMetrics);
    expect(recorded).not.toEqual([]);
    for (const { version, offered } of recorded) {
      expect(changes(offered.productionMetrics!, today), `${version}: ${REMEDY}`).toEqual([]);
    }
  },
  120_000,
);
