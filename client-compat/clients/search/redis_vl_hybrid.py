"""Uses RedisVL's HybridQuery, which needs redis-py 7.1 or later; see README.md."""

from typing import Any

import products
import redis
from products import FIRST, PRODUCTS, as_hash, assert_close, assert_prices
from redis_vl import FIELDS, TEXT
from redisvl.index import SearchIndex
from redisvl.query import HybridQuery
from redisvl.query.filter import Num


def query(index: Any, **options: Any) -> Any:
    vector = {"vector": FIRST["vector"], "vector_field_name": "vector"}
    cheap = {"filter_expression": Num("price") < 80, "num_results": 3}
    return index.query(HybridQuery("wool", **vector, **cheap, **TEXT, **options))


def check(_mode: str, url: str) -> None:
    with redis.Redis.from_url(url) as client:
        schema = {"index": {"name": "hybrid", "prefix": "hybrid"}, "fields": FIELDS}
        index = SearchIndex.from_dict(schema, redis_client=client)
        index.create()
        index.load(map(as_hash, PRODUCTS), id_field="id")
        assert_prices(query(index)[:1], [10])
        ranks = query(index, combination_method="RRF", yield_combined_score_as="score")
        assert_close(ranks[0]["score"], 1 / 61 + 1 / 62)
        for method in ({"vector_search_method": "KNN"}, {"vector_search_method": "RANGE"}):
            linear = query(
                index,
                text_scorer="BM25STD.NORM",
                range_radius=0.03,
                combination_method="LINEAR",
                yield_vsim_score_as="similarity",
                yield_combined_score_as="score",
                **method,
            )
            assert_prices(linear, [10, 0, 20])
            similarity = 1 - products.NEIGHBOUR_DISTANCE / 2
            assert_close(linear[0]["similarity"], similarity)
            assert_close(linear[0]["score"], 0.3 + 0.7 * similarity)
        index.delete()


if __name__ == "__main__":
    products.for_each_target(check)
