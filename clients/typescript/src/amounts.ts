// Checks amounts and other integers, so that none of them is ever rounded.

export const SOMPI_PER_KAS = 100_000_000n;

/** Converts an amount in KAS, such as "12.5", to sompi. */
export function toSompi(kas: string): bigint {
  if (typeof kas !== "string") {
    throw new TypeError('pass the amount as a string, such as "12.5", because a number cannot hold every amount');
  }
  const parts = /^([0-9]+)(?:\.([0-9]{1,8})0*)?$/.exec(kas);
  if (!parts) {
    throw new RangeError(`"${kas}" is not an amount in KAS: use digits, and at most 8 decimals after a point`);
  }
  return BigInt(parts[1] + (parts[2] ?? "").padEnd(8, "0"));
}

export function checkAmount(sompi: bigint): bigint {
  if (typeof sompi !== "bigint") throw new TypeError(`amountSompi must be a bigint, not a ${typeof sompi}`);
  if (sompi < 1n || sompi >= 2n ** 64n) throw new RangeError(`amountSompi must be from 1 to 2^64 - 1, not ${sompi}`);
  return sompi;
}

export function checkInteger(name: string, value: number, least: number, most: number): number {
  if (!Number.isInteger(value) || value < least || value > most) {
    throw new RangeError(`${name} must be an integer from ${least} to ${most}, not ${value}`);
  }
  return value;
}

export function checkAccount(account: number): number {
  return checkInteger("account", account, 0, 2 ** 32 - 1);
}

/** Refuses a time after the year 9999, which must be in milliseconds. */
export function checkTime(name: string, time: number): number {
  return checkInteger(`${name}, a Unix time in seconds,`, time, 0, 253_402_300_799);
}
