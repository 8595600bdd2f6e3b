/** The longest time for which one transaction delays others. ms */
export const TURN_MS_MAX = 5_000;
/** Transactions in the queues of one client. Count. Further ones retry without queueing. */
export const LOCAL_PLACES_MAX = 100_000;
/**
 * Reservations in one namespace. Count. A further transaction tries again after its next conflict.
 * Their keys are reused, because every commit scans the range, including its deleted keys.
 */
export const RESERVATIONS_MAX = 64;
