/**
 * Loaded with `--import` before a program. For five seconds from the first call, every callback of
 * a leader, shard, job or health check throws, as if its database were down. Prints "outage" at
 * that call, and "recovered" when all the work that the program has started runs again.
 */
import { Client, Election, Queue, Services, Shards } from "@conclave/client";

const OUTAGE_MS = 5_000;
/** A callback that lasts this long has got past its start. */
const RUNNING_MS = 500;

/** The work that has not yet run after the outage. */
const waiting = new Set();
let outageEndMs = null;

function isDown() {
  if (outageEndMs === null) console.log("outage");
  outageEndMs ??= performance.now() + OUTAGE_MS;
  return performance.now() < outageEndMs;
}

function onRunning(name) {
  if (waiting.delete(name) && waiting.size === 0) console.log("recovered");
}

function failing(name, callback) {
  waiting.add(name);
  return async (holder) => {
    const part = name.startsWith("shards") ? `${name} ${holder.id}` : name;
    if (isDown()) {
      waiting.add(part);
      throw new Error("the database is restarting");
    }
    const report = () => [part, name].forEach(onRunning);
    const timer = setTimeout(report, RUNNING_MS);
    try {
      const result = await callback(holder);
      report();
      return result;
    } finally {
      clearTimeout(timer);
    }
  };
}

const { lead } = Election.prototype;
Election.prototype.lead = function (body, options) {
  return lead.call(this, failing(`election ${this.name}`, body), options);
};

const { run } = Shards.prototype;
Shards.prototype.run = function (body, options) {
  return run.call(this, failing(`shards ${this.name}`, body), options);
};

const { work } = Queue.prototype;
Queue.prototype.work = function (handler, options) {
  return work.call(this, failing(`queue ${this.name}`, handler), options);
};

const { schedule } = Client.prototype;
Client.prototype.schedule = function (name, _pattern, job, options) {
  return schedule.call(this, name, "* * * * * *", failing(`schedule ${name}`, job), options);
};

const { register } = Services.prototype;
Services.prototype.register = async function (service, instance, options) {
  const name = `registration ${service} ${instance.addr}`;
  waiting.add(name);
  const check = options?.health;
  const health = (signal) => {
    if (isDown()) throw new Error("the database is restarting");
    return check(signal);
  };
  const registration = await register.call(this, service, instance, {
    ...options,
    health: check && health,
  });
  const timer = setInterval(() => {
    if (!isDown() && registration.state === "registered") onRunning(name);
  }, RUNNING_MS);
  timer.unref();
  return registration;
};
