// Compares two texts by lines.

/** The old lines [fromA, toA) have become the new lines [fromB, toB). Indexes start at 0. */
export interface Hunk {
  fromA: number;
  toA: number;
  fromB: number;
  toB: number;
}

/** The number of line pairs up to which a comparison is exact. */
const maxPairs = 1 << 20;
/** Limits how often a larger part is split. What is still too large then counts as changed. */
const maxDepth = 12;

/** Returns the changes from a to b, in order. */
export function diffLines(a: string[], b: string[]): Hunk[] {
  const compare = ({ fromA, toA, fromB, toB }: Hunk, depth: number): Hunk[] => {
    for (; fromA < toA && fromB < toB && a[fromA] === b[fromB]; fromA++) fromB++;
    for (; fromA < toA && fromB < toB && a[toA - 1] === b[toB - 1]; toA--) toB--;
    if (fromA === toA && fromB === toB) return [];
    const part = { fromA, toA, fromB, toB };
    if ((toA - fromA) * (toB - fromB) <= maxPairs) return compareExactly(a, b, part);
    if (depth === maxDepth) return [part];
    const [atA, atB] = splitPoint(a, b, part);
    return [...compare({ ...part, toA: atA, toB: atB }, depth + 1), ...compare({ ...part, fromA: atA, fromB: atB }, depth + 1)];
  };
  return compare({ fromA: 0, toA: a.length, fromB: 0, toB: b.length }, 0);
}

/** Returns the middle one of the lines that occur exactly once on both sides, or else the middle of both sides. */
function splitPoint(a: string[], b: string[], { fromA, toA, fromB, toB }: Hunk): [number, number] {
  const indexes = (lines: string[], from: number, to: number) => {
    const found = new Map<string, number>();
    for (let i = from; i < to; i++) found.set(lines[i]!, found.has(lines[i]!) ? -1 : i);
    return found;
  };
  const inB = indexes(b, fromB, toB);
  const pairs = [...indexes(a, fromA, toA)].map(([line, i]): [number, number] => [i, inB.get(line) ?? -1]);
  const unique = pairs.filter(([i, j]) => i >= 0 && j >= 0);
  return unique[unique.length >> 1] ?? [(fromA + toA) >> 1, (fromB + toB) >> 1];
}

/** Returns what lies outside a longest common subsequence. */
function compareExactly(a: string[], b: string[], part: Hunk): Hunk[] {
  const { fromA, toA, fromB, toB } = part;
  const known = new Set(a.slice(fromA, toA));
  if (!b.slice(fromB, toB).some((line) => known.has(line))) return [part];
  const width = toB - fromB + 1;
  const common = new Uint16Array((toA - fromA + 1) * width);
  const cell = (i: number, j: number) => (i - fromA) * width + j - fromB;
  for (let i = toA - 1; i >= fromA; i--) {
    for (let j = toB - 1; j >= fromB; j--) {
      const at = cell(i, j);
      common[at] = a[i] === b[j] ? common[at + width + 1]! + 1 : Math.max(common[at + width]!, common[at + 1]!);
    }
  }
  const hunks: Hunk[] = [];
  let open: Hunk | undefined;
  for (let i = fromA, j = fromB; i < toA || j < toB; ) {
    if (i < toA && j < toB && a[i] === b[j]) {
      open = undefined;
      i++;
      j++;
      continue;
    }
    if (!open) hunks.push((open = { fromA: i, toA: i, fromB: j, toB: j }));
    const isRemoved = j === toB || (i < toA && common[cell(i + 1, j)]! >= common[cell(i, j + 1)]!);
    if (isRemoved) open.toA = ++i;
    else open.toB = ++j;
  }
  return hunks;
}
