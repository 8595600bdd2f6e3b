import { readFileSync } from "node:fs";
import type { Service } from "conclave/client";
import type { FastifyError, FastifyInstance } from "fastify";
import { z } from "zod";
import { buy, quote } from "./checkout.ts";
import { streamSales } from "./events.ts";
import { Refusal } from "./refusal.ts";
import { cancel, reserve, soldSeats, takenSeats } from "./seats.ts";
import { transfer } from "./stock.ts";

// Seats and kiosks become parts of keys, so their characters are restricted.
const Seat = z.string().regex(/^[A-Z]\d{1,4}$/);
const Kiosk = z.string().regex(/^[a-z]{1,20}$/);
const Seats = z.array(Seat).min(1).max(10);
const Selection = z.object({ seats: Seats.transform((seats) => [...new Set(seats)]) });
const Reservation = Selection.extend({ token: z.string() });
const Purchase = Reservation.extend({ account: z.int32() });
const Transfer = z.object({ from: Kiosk, to: Kiosk, count: z.int().positive() });
const Cursor = z.coerce.number().int().positive().optional();

const PAGE_FILES = [
  { path: "/", file: "index.html", type: "text/html" },
  { path: "/seat-map.js", file: "seat-map.js", type: "text/javascript" },
  { path: "/style.css", file: "style.css", type: "text/css" },
];

export function addRoutes(app: FastifyInstance, pricing: Service, shutdown: AbortSignal): void {
  for (const { path, file, type } of PAGE_FILES) {
    const text = readFileSync(new URL(`page/${file}`, import.meta.url), "utf8");
    app.get(path, (_request, reply) => reply.type(`${type}; charset=utf-8`).send(text));
  }

  app.get("/seats", async () => ({ sold: await soldSeats() }));
  app.get("/reservations", async () => ({ taken: await takenSeats() }));
  app.post("/quotes", async ({ body }) => ({
    cents: await quote(Selection.parse(body).seats, pricing),
  }));
  app.post("/reservations", ({ body }) => reserve(Selection.parse(body).seats));
  app.post("/cancellations", ({ body }) => {
    const { seats, token } = Reservation.parse(body);
    return cancel(seats, token);
  });
  app.post("/purchases", async ({ body }, reply) => {
    const sale = await buy(Purchase.parse(body), pricing);
    return sale ?? reply.code(503).send({ message: "the payment is pending" });
  });
  app.post("/transfers", ({ body }) => {
    const { from, to, count } = Transfer.parse(body);
    return transfer(from, to, count);
  });
  app.get("/events", ({ headers }, reply) => {
    const cursor = Cursor.parse(headers["last-event-id"]);
    return streamSales(reply.hijack().raw, cursor, shutdown);
  });

  app.setErrorHandler((error: FastifyError, _request, reply) => {
    const respond = (status: number, message: string) => reply.code(status).send({ message });
    if (error.code === "INVALID_TOKEN") return respond(400, "the token is not for these seats");
    if (error.statusCode && error.statusCode < 500) return respond(error.statusCode, error.message);
    if (error instanceof z.ZodError) return respond(400, z.prettifyError(error));
    if (error instanceof Refusal) return respond(409, error.message);
    console.error(error); // do not send it to the caller: it may name a lock holder's host
    return respond(503, "the request was interrupted, and may have taken effect");
  });
}
