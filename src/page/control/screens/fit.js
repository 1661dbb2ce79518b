// fit.js - the sizes at which a site fills the wall without scrolling. In pixels, as in wall.css.

const TILE = { gap: 8, roomGap: 18, heading: 128, least: 96, most: 380, shape: 1.55 };
const CARD = { gap: 10, leastWidth: 200, leastHeight: 140, padding: 22, text: 112, dotGap: 3, dotMost: 72, dotShape: 1.5 };

// Of the layouts with 1 to `most` columns, the one with the highest score.
function bestLayout(most, layoutOf) {
  return Array.from({ length: Math.max(1, most) }, (_, index) => layoutOf(index + 1)).reduce((a, b) => b.score > a.score ? b : a);
}

const shareOf = (length, parts, gap) => Math.floor((length - gap * (parts - 1)) / parts);
const sumOf = (numbers) => numbers.reduce((sum, number) => sum + number, 0);

// `sizes` has the number of screens of each room. Large tiles score, and full rows. What does not fit scrolls.
function fitTiles(sizes, wallWidth, wallHeight) {
  const across = wallWidth - TILE.heading;
  const down = wallHeight - (sizes.length - 1) * (TILE.roomGap - TILE.gap);
  const best = bestLayout(16, (columns) => {
    const rows = sumOf(sizes.map((size) => Math.ceil(size / columns)));
    const width = Math.min(shareOf(across, columns, TILE.gap), TILE.most);
    const height = Math.min(shareOf(down, rows, TILE.gap), Math.floor(width * 0.78));
    const size = Math.min(width, height * TILE.shape);
    const fits = size >= TILE.least;
    return { columns, width, height, fits, score: fits * size * (sumOf(sizes) / (rows * columns)) ** 0.4 };
  });
  const columns = Math.max(1, Math.floor(across / 124));
  return best.fits ? best : { columns, width: shareOf(across, columns, TILE.gap), height: 66, fits: false };
}

// The cards of folded rooms, with the width of a dot at which the largest room fits on its card.
function fitCards(sizes, wallWidth, wallHeight) {
  const largest = Math.max(...sizes);
  return bestLayout(Math.min(sizes.length, Math.floor((wallWidth + CARD.gap) / (CARD.leastWidth + CARD.gap))), (columns) => {
    const width = shareOf(wallWidth, columns, CARD.gap);
    const height = shareOf(wallHeight, Math.ceil(sizes.length / columns), CARD.gap);
    const dots = bestLayout(Math.min(largest, 64), (across) => ({
      score: Math.min(CARD.dotMost, shareOf(width - CARD.padding, across, CARD.dotGap),
        shareOf(Math.max(height, CARD.leastHeight) - CARD.text, Math.ceil(largest / across), CARD.dotGap) * CARD.dotShape),
    }));
    const score = height < CARD.leastHeight ? height - CARD.leastHeight : dots.score * Math.sqrt(Math.min(width, height * TILE.shape));
    return { columns, width, dot: Math.max(6, Math.floor(dots.score)), score };
  });
}
