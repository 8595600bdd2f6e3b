/** The `conclave` command, with services that throw where the metadata `fault` of a call says. */
import { type Metadata, RpcServer } from "@conclave/rpc";
import { Gateway } from "../../../packages/server/src/gateway/gateway.ts";
import { Consensus } from "../../../packages/server/src/member/consensus/consensus.ts";

function maybeFail({ metadata, path }: { metadata: Metadata; path: string }, step: string): void {
  const place = `${path.split("/").at(-1)} ${step}`;
  if (metadata.get("fault") === place) throw new Error(`injected into ${place}`);
}

const { unary, stream } = RpcServer.prototype;

RpcServer.prototype.unary = function (path, handler) {
  return unary.call(this, path, (call, message) => {
    maybeFail(call, "request");
    handler(call, message);
  });
};

RpcServer.prototype.stream = function (path, opener) {
  return stream.call(this, path, (call) => {
    maybeFail(call, "open");
    const handler = opener(call);
    return {
      onMessage(message, isOwned) {
        maybeFail(call, "request");
        handler.onMessage(message, isOwned);
      },
      onHalfClose() {
        maybeFail(call, "end");
        handler.onHalfClose();
      },
      onCancel() {
        maybeFail(call, "cancel");
        handler.onCancel();
      },
      onDrain: () => handler.onDrain(),
    };
  });
};

// A health check makes no call. It reads before the member handles any other request.
const { answer } = Gateway.prototype;
Gateway.prototype.answer = function (request) {
  if (request.headers.get("grpc-metadata-fault") === "health read") {
    const { readLinearizable } = Consensus.prototype;
    Consensus.prototype.readLinearizable = () => {
      Consensus.prototype.readLinearizable = readLinearizable;
      throw new Error("injected into health read");
    };
  }
  return answer.call(this, request);
};

await import("../../../packages/server/src/cli.ts");
