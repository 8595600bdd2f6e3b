import { conclave, uniqueName, VALUE } from "../libraries.ts";
import type { Row } from "../row.ts";

interface Task {
  readonly task: number;
  readonly text: string;
}

export const job: Row = {
  name: "job",
  title: "Queue, add, claim, run and complete a job, 256 tasks",
  tasks: 256,
  libraries: {
    conclave: conclave((client) => {
      const jobs = client.queue<Task>(uniqueName("queue"));
      const onRun = new Map<number, () => void>();
      jobs.work(({ value: { task } }) => onRun.get(task)?.(), { concurrency: 200 });
      return async (task) => {
        const ran = new Promise<void>((resolve) => onRun.set(task, resolve));
        await jobs.add({ task, text: VALUE });
        await ran;
      };
    }),
  },
};
