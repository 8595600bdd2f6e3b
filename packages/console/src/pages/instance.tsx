import { isSilent, LeaseLeft, LeaseLink } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { Act, Badge, Empty, Fact, Page, Section, Since, Waiting } from "../parts.tsx";
import type { Instance } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";
import { shownAs } from "../value.ts";

const STATES = {
  up: { tone: "good", text: "Available for requests" },
  draining: { tone: "warning", text: "Drained or shutting down" },
  unhealthy: { tone: "bad", text: "Failing its health check" },
} as const;

interface InstanceProps {
  readonly instance: Instance;
}

/** One instance of a service: its health and its metadata. */
export function InstancePage({ base64 }: { readonly base64: string }) {
  const view = useLive("instance", { key: base64 })?.view;
  if (!view?.instance) {
    return (
      <Page title="Instance" above={<Link to={addressOf("services")}>Services</Link>}>
        {view ? (
          <Empty title="Instance not found">
            It is not registered, or you do not have permission to read it.
          </Empty>
        ) : (
          <Waiting />
        )}
      </Page>
    );
  }
  const { instance, meta } = view;
  const { service, address, status, zone, weight, lease, key, createRevision, problem } = instance;
  return (
    <Page
      title={address}
      above={<Link to={addressOf("services", { name: service })}>{service}</Link>}
    >
      <section class="card" aria-label="Health">
        <div class="card-head">
          <div class="card-title">
            <InstanceState instance={instance} />
            {STATES[status].text}
            {isSilent(lease) && <Badge tone="bad">not renewed</Badge>}
          </div>
          <DrainInstance instance={instance} />
        </div>
        <dl class="facts">
          {problem !== null && (
            <Fact name="Reason" isWide>
              {problem.reason}
            </Fact>
          )}
          {problem?.sinceMs != null && (
            <Fact name="Unhealthy for">
              <Since ms={problem.sinceMs} />
            </Fact>
          )}
          <Fact name="Zone">{zone ?? "none"}</Fact>
          <Fact name="Weight">{weight}</Fact>
          <Fact name="Lease">
            <LeaseLeft lease={lease} />
          </Fact>
          <Fact name="Lease ID">
            <LeaseLink id={lease.id} />
          </Fact>
          <Fact name="Key" isWide>
            {createRevision === null ? (
              "Removed until the check passes"
            ) : (
              <Link class="mono" to={addressOf("keys", { key: key.base64 })}>
                {key.text}
              </Link>
            )}
          </Fact>
        </dl>
      </section>
      <Section title="Metadata">
        {meta === null ? (
          <Empty title="No metadata">
            Set it with the <code>meta</code> field of the registration.
          </Empty>
        ) : (
          <div class="table">
            {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be reachable by keyboard */}
            <pre tabIndex={0}>
              {shownAs({ encoding: "text", data: meta, isCut: false }, "json")}
            </pre>
          </div>
        )}
      </Section>
    </Page>
  );
}

export function InstanceState({ instance: { status } }: InstanceProps) {
  return <Badge tone={STATES[status].tone}>{status}</Badge>;
}

export function DrainInstance({ instance }: InstanceProps) {
  const { service, address, key, createRevision } = instance;
  if (createRevision === null) return null;
  const isDraining = instance.status === "draining";
  const label = isDraining ? "Undrain" : "Drain";
  const status = isDraining ? "up" : "draining";
  return (
    <Act
      label={label}
      title={`${label} ${service} instance ${address}?`}
      action={{ kind: "set-status", key: key.base64, createRevision, status }}
    >
      {isDraining
        ? "Callers send requests to this instance again."
        : "Callers stop sending new requests to this instance, unless no other is available. It stays registered until its process exits."}
    </Act>
  );
}
