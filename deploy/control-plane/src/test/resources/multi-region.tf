# The endpoint and credentials come from the variables that `engram serve` prints.
provider "aws" {
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  skip_metadata_api_check     = true
}

resource "aws_memorydb_multi_region_cluster" "shop" {
  multi_region_cluster_name_suffix = "shop"
  node_type                        = "db.t4g.small"
  tags                             = { stage = "one" }
}

resource "aws_memorydb_cluster" "shop" {
  for_each = toset(["eu-west-1", "us-east-2"])

  region                    = each.key
  name                      = "shop-${each.key}"
  multi_region_cluster_name = aws_memorydb_multi_region_cluster.shop.multi_region_cluster_name
  node_type                 = aws_memorydb_multi_region_cluster.shop.node_type
  acl_name                  = "open-access"
  num_replicas_per_shard    = 0
}
