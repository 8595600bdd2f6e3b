const ACCOUNT = 1;
const SEATS_MAX = 10;
const RESERVATION_MS = 600_000;
const REFRESH_MS = 2_000;
const [map, status, news, next, cancel] = ["seats", "status", "news", "next", "cancel"].map((id) =>
  document.getElementById(id),
);
const money = new Intl.NumberFormat("en", { style: "currency", currency: "USD" });

const sold = new Set();
/** Reserved by any customer. */
let taken = new Set();
// The session storage belongs to this tab, and survives a reload.
const saved = JSON.parse(sessionStorage.getItem("customer")) ?? { yours: [], reservation: null };
const yours = new Set(saved.yours);
/** `{ seats, token, cents, untilMs, isPaying }` while this tab has a reservation. */
let { reservation } = saved;
let isBusy = false;

// The map shows the first ten seats of five blocks.
for (const block of "ABCDE") {
  for (let number = 1; number <= 10; number++) {
    const value = `${block}${number}`;
    const box = Object.assign(document.createElement("input"), { type: "checkbox", value });
    map.appendChild(document.createElement("label")).append(box, value);
  }
}

function save() {
  sessionStorage.setItem("customer", JSON.stringify({ yours: [...yours], reservation }));
}

function stateOf(box) {
  if (sold.has(box.value)) return yours.has(box.value) ? "yours" : "sold";
  if (reservation?.seats.includes(box.value)) return "selected";
  // While this tab's request is in progress, the reservation may be its own.
  if (taken.has(box.value) && !(isBusy && box.checked)) return "taken";
  return box.checked ? "selected" : "free";
}

function render() {
  for (const box of map.elements) {
    const state = stateOf(box);
    box.checked = state === "selected";
    box.disabled = state !== "free" && state !== "selected";
    box.ariaLabel = box.disabled ? `${box.value}, ${state}` : box.value;
    box.parentElement.className = `seat ${state}`;
  }
  map.disabled = isBusy || reservation !== null;
  cancel.hidden = isBusy || reservation === null;
  next.textContent = reservation ? `Pay ${money.format(reservation.cents / 100)}` : "Reserve";
  next.ariaDisabled = isBusy; // a disabled button would lose the keyboard's focus
}

/** Resolves to null if the outcome is unknown, and throws if the shop refuses. */
async function post(path, body) {
  const headers = { "content-type": "application/json" };
  const request = { method: "POST", headers, body: JSON.stringify(body) };
  const response = await fetch(path, request).catch(() => null);
  const result = await response?.json().catch(() => null);
  if (!result || response.status >= 500) return null;
  if (!response.ok) throw new Error(result.message);
  return result;
}

async function reserve() {
  const seats = [...map.elements].filter((box) => box.checked).map((box) => box.value);
  if (seats.length === 0 || seats.length > SEATS_MAX) return "Select between one and ten seats.";
  const quote = await post("quotes", { seats });
  const reserved = quote && (await post("reservations", { seats }));
  if (reserved === null) return "The shop is unavailable. Try again.";
  const untilMs = Date.now() + RESERVATION_MS;
  reservation = { seats, token: reserved.token, cents: quote.cents, untilMs, isPaying: false };
  return `Reserved for ten minutes: ${seats.join(", ")}.`;
}

/** Repeats the purchase until its outcome is known. The shop charges a reservation only once. */
async function pay() {
  const { seats, token } = reservation;
  reservation.isPaying = true;
  save();
  status.textContent = "Waiting for the payment…";
  for (;;) {
    const sale = await post("purchases", { seats, token, account: ACCOUNT });
    if (sale !== null) {
      for (const seat of seats) for (const list of [yours, sold]) list.add(seat);
      reservation = null;
      return `You bought ${seats.join(", ")} for ${money.format(sale.cents / 100)}.`;
    }
    await new Promise((resolve) => setTimeout(resolve, 2_000));
  }
}

async function cancelReservation() {
  if ((await post("cancellations", reservation)) === null)
    return "The shop is unavailable. Try again.";
  for (const seat of reservation.seats) taken.delete(seat);
  reservation = null;
  return "The reservation is cancelled.";
}

/** Runs one action at a time, and shows its result. */
async function perform(action) {
  if (isBusy) return;
  isBusy = true;
  next.focus();
  render();
  try {
    status.textContent = await action();
  } catch (error) {
    reservation = null;
    status.textContent = `Sorry, ${error.message}.`;
  }
  isBusy = false;
  save();
  render();
}

/** Continues the reservation or the payment that a reload has interrupted. */
function resume() {
  if (reservation.isPaying) return pay();
  if (Date.now() > reservation.untilMs) throw new Error("the reservation has expired");
  return `Still reserved: ${reservation.seats.join(", ")}.`;
}

/** Reservations also end without a request, so the page polls them. */
async function followReservations() {
  const response = await fetch("reservations").catch(() => null);
  const result = await response?.json().catch(() => null);
  if (result?.taken) {
    taken = new Set(result.taken);
    render();
  }
  setTimeout(followReservations, REFRESH_MS);
}

function markSold(seats, message) {
  for (const seat of seats) sold.add(seat);
  news.textContent = message;
  render();
}

/** Lists the sold seats only once the stream is open, so that no sale falls between the two. */
function followSales() {
  const events = new EventSource("events");
  const reconnect = () => {
    if (events.onerror === null) return; // both the stream and the list have failed
    events.onerror = null;
    events.close();
    news.textContent = "Reconnecting. The map may be out of date.";
    setTimeout(followSales, 1_000);
  };
  events.onerror = reconnect;
  events.onopen = async () => {
    try {
      const response = await fetch("seats");
      if (!response.ok) return reconnect();
      markSold((await response.json()).sold, "The map updates as seats are sold.");
    } catch {
      reconnect();
    }
  };
  events.onmessage = ({ data }) => {
    const { seats } = JSON.parse(data);
    markSold(seats, `Just sold: ${seats.join(", ")}.`);
  };
}

map.addEventListener("change", render);
cancel.addEventListener("click", () => perform(cancelReservation));
next.addEventListener("click", (event) => {
  if (event.detail > 1) event.preventDefault(); // a double click on "Reserve" must not also pay
});
map.form.addEventListener("submit", (event) => {
  event.preventDefault();
  perform(reservation === null ? reserve : pay);
});
render();
followSales();
followReservations();
if (reservation !== null) perform(resume);
